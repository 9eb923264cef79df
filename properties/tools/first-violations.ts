/**
 * `npm run generate -- first-violations [SEEDS]` regenerates search/shrink/first-violations.ts, which caches the number of an early failing run for each
 * seed. The shrinking tests read it, so that they need not search for those runs.
 */
import { execFileSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { findViolatingRun, seedsInTests, shrinkCases } from "../search/shrink/cases.ts"
import { firstViolations } from "../search/shrink/first-violations.ts"
import { withProgress } from "./progress.ts"

const cases = withProgress("first-violations", shrinkCases, ({ name }) => name)
const rows = Array.from(cases, (value) => {
  const seeds = Math.max(Number(process.argv[2] ?? 0), seedsInTests[value.name] ?? 0)
  const runs = Array.from({ length: seeds }, (_, nth) =>
    findViolatingRun(value, nth + 1, firstViolations[value.name]?.[nth] ?? 1),
  )
  return `  ${JSON.stringify(value.name)}: [${runs.join(", ")}],\n`
})
const file = join(import.meta.dirname, "../search/shrink/first-violations.ts")
writeFileSync(
  file,
  `/** Written by \`npm run generate -- first-violations\`. For each flawed design and the seeds 1, 2, 3 …, the number of an early violating run. */
export const firstViolations: Readonly<Record<string, readonly number[]>> = {
${rows.join("")}}
`,
)
execFileSync("biome", ["format", "--write", file], { stdio: "ignore" })
