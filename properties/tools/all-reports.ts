/**
 * Writes the text reports of the cluster and the main systems to a folder, so that a person can read them all.
 *
 *     npm run generate -- reports FOLDER [--seed 1] [--only PATTERN]
 *
 * `run-*.txt` are the scripts that fail, and `shake-*.txt` the searches in the READMEs' tables of designs. `--only` selects files by name.
 * The searches are slow, so their shrunk inputs are kept in FOLDER/found, and a second pass only builds the reports.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { type Finding, formatReport, reportOf } from "#search/report"
import { viewLines } from "#ui/diagrams"
import { parseArguments, patternOf, positive, usageError } from "./arguments.ts"
import { failingScripts, findingOfScript, findingOfSearch, isPattern, search, searches } from "./report-cases.ts"

const { values: flags, positionals } = parseArguments({
  allowPositionals: true,
  options: { seed: { type: "string", default: "1" }, only: { type: "string", default: "" } },
})
const folder = positionals[0] ?? usageError("name a folder, as in: npm run generate -- reports /tmp/reports")
const [seed, only] = [positive("seed", flags.seed), patternOf("only", flags.only)]

const write = (title: string, find: (name: string) => Finding | undefined): void => {
  const name = title.replace(/[/ ]/g, "_")
  if (!only.test(name)) return
  const finding = find(name)
  if (finding?.result.verdict !== "violated") {
    console.error(`${name}: no violation; if the system has changed, delete its files in ${join(folder, "found")}`)
    process.exitCode = 1
    return
  }
  const lines = formatReport(reportOf(finding, { secondDigest: finding.result.digest }), { drawViews: viewLines })
  writeFileSync(join(folder, `${name}.txt`), `${lines.join("\n")}\n`)
  console.log(`${name}: ${lines.length} lines`)
}

mkdirSync(join(folder, "found"), { recursive: true })

for (const scenario of failingScripts.filter((each) => !isPattern(each)))
  write(`run-${scenario.name}`, () => findingOfScript(scenario))

for (const { name, scenario, design } of searches)
  write(`shake-${name}`, (file) => {
    const kept = join(folder, "found", `${file}.${seed}.json`)
    if (existsSync(kept)) return findingOfSearch(scenario, JSON.parse(readFileSync(kept, "utf8")))
    const found = search(scenario, design, seed)
    if (found === undefined) return undefined
    writeFileSync(kept, JSON.stringify(found))
    return findingOfSearch(scenario, found)
  })
