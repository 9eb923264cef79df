/** The child process of `npm run bench`: it measures the group that its argument names, and prints the table as JSON. */
import { groups } from "./groups.ts"

const effort = {
  rounds: 7,
  roundMillis: 150,
  warmMillis: 1200,
  runs: 25,
  warmPasses: 6,
  periodMillis: 60_000,
  commandShare: 1,
}
// Standard output carries the table, and a passing `holds` prints a line.
console.info = () => {}
const table = await groups[process.argv[2] ?? ""]?.(effort)
process.stdout.write(JSON.stringify(table))
