/** Writes the table of results in the README of demos/published-bugs. */
import { writeFileSync } from "node:fs"
import { pageUrl, read, withSection } from "../docs/sections.ts"
import type { SearchResult } from "./mutant.ts"

/** The searches for one bug, in the order of the seeds. */
interface Measured {
  readonly bug: string
  readonly results: readonly SearchResult[]
}

const row = (cells: readonly (string | number)[]): string => `| ${cells.join(" | ")} |`

const tableOf = (measured: readonly Measured[], seeds: readonly number[], runs: number): string => {
  const rows = measured.map(({ bug, results }) => {
    const sizes = results.map(({ shrunk }) => (shrunk === undefined ? "–" : `${shrunk.faults} + ${shrunk.calls}`))
    return row([`\`${bug}\``, ...results.map(({ found }) => found?.run ?? "–"), sizes.join(", ")])
  })
  const all = measured.flatMap(({ results }) => results)
  const within = (limit: number) => all.filter(({ found }) => found !== undefined && found.run <= limit).length
  const counts = [...[100, 300].filter((limit) => limit < runs), runs].map(
    (limit) => `${within(limit)} within ${limit} runs`,
  )
  return [
    row(["Bug", ...seeds.map((seed) => `Runs, seed ${seed}`), "Faults + calls after shrinking"]),
    row(["---", ...seeds.map(() => "--:"), "---"]),
    ...rows,
    "",
    `Of ${all.length} searches, this many found their bug: ${counts.join(", ")}. A dash marks a search that did not find it.`,
  ].join("\n")
}

/** Replaces the table in that README. `runs` is the limit of each search. */
export const writeTable = (measured: readonly Measured[], seeds: readonly number[], runs: number): void => {
  const page = "demos/published-bugs/README.md"
  writeFileSync(pageUrl(page), withSection(page, read(page), "results", tableOf(measured, seeds, runs)))
}
