/**
 * `npm run flaws [-- --seeds 10] [--runs 1000] [--only SYSTEM]...`: how soon a shake finds what is wrong, seed by seed: the flaws that designs declare,
 * and the ones that are planted here, each in a copy of the sources that is removed afterwards. Takes minutes.
 */
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import { variantsOf } from "#run"
import { systems } from "#systems"
import { type Planted, planted } from "./planted.ts"

const root = fileURLToPath(new URL("../../../", import.meta.url))

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "10" },
    runs: { type: "string", default: "1000" },
    only: { type: "string", multiple: true },
  },
})
const seeds = Array.from({ length: Number(values.seeds) }, (_, nth) => String(nth + 1))
const isAsked = (system: string) => values.only?.includes(system) ?? true

/** The first run that breaks each invariant, by seed. */
type Found = readonly Readonly<Record<string, number>>[]

const findIn = (tree: string, scenario: string, design: unknown): Found => {
  const script = join(tree, "src/bench/flaws/find.ts")
  const args = ["--conditions=snowglobe-source", script, scenario, JSON.stringify(design), values.runs, ...seeds]
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: "utf8" })
  if (status !== 0) throw new Error(stderr)
  return JSON.parse(stdout) as Found
}

/** Plays in a copy in which a flaw is planted. */
const findPlanted = ({ name, system, story = "storm", file, sound, flawed }: Planted): Found => {
  const copy = mkdtempSync(join(tmpdir(), "snowglobe-"))
  try {
    for (const each of ["src", "package.json"]) cpSync(join(root, each), join(copy, each), { recursive: true })
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"))
    const path = join(copy, "src", file)
    const pieces = readFileSync(path, "utf8").split(sound)
    if (pieces.length !== 2) throw new Error(`${file} has changed: "${name}" is to be planted anew`)
    writeFileSync(path, pieces.join(flawed))
    return findIn(copy, `${system}/${story}`, {})
  } finally {
    rmSync(copy, { recursive: true })
  }
}

const tell = (system: string, name: string, runs: readonly (number | undefined)[]) => {
  const found = runs.filter((run) => run !== undefined).length
  const each = runs.map((run) => String(run ?? "–").padStart(5)).join("")
  console.log(`${`${found}/${runs.length}`.padStart(6)} ${each}  ${system}: ${name}`)
}

console.log(` found${"in run, by seed".padStart(5 * seeds.length + 1)}  of at most ${values.runs} runs`)
for (const system of systems.filter(({ name }) => isAsked(name))) {
  for (const { design, declared } of variantsOf(system)) {
    const broken = Object.keys(declared).filter((name) => declared[name] === "violated")
    if (broken.length === 0) continue
    const found = findIn(root, `${system.name}/storm`, design)
    const spelled = Object.entries(design).map((choice) => choice.join("="))
    for (const name of broken)
      tell(
        system.name,
        `${spelled.join(" ")} breaks ${name}`,
        found.map((first) => first[name]),
      )
  }
}
for (const flaw of planted.filter(({ system }) => isAsked(system))) {
  tell(
    flaw.system,
    flaw.name,
    findPlanted(flaw).map((first) => Object.values(first)[0]),
  )
}
