/**
 * `npm run found [-- SEEDS]`: looks up which runs of a shake break the first invariant of each unsound design, from those that did
 * so far on, for the properties and the bench of shrinking. Without its table they look for themselves, and take longer.
 */
import { writeFileSync } from "node:fs"
import { findViolatingRun, seedsInTests, unsound } from "./cases.ts"
import { firstViolations } from "./first-violations.ts"

const rows = unsound.map((value) => {
  const seeds = Math.max(Number(process.argv[2] ?? 0), seedsInTests[value.name] ?? 0)
  const runs = Array.from({ length: seeds }, (_, nth) => findViolatingRun(value, nth + 1, firstViolations[value.name]?.[nth] ?? 1))
  return `  ${JSON.stringify(value.name)}: [${runs.join(", ")}],\n`
})
writeFileSync(
  new URL("./first-violations.ts", import.meta.url),
  `/** Written by \`npm run found\`: under seeds 1, 2, 3 …, the first run of a shake that breaks what an unsound design breaks. */
export const found: Readonly<Record<string, readonly number[]>> = {
${rows.join("")}}
`,
)
