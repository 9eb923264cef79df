/** The child process of `npm run bench`: it measures the group that its argument names, and prints the table as JSON. */
import { groups } from "./groups.ts"
import { fullEffort, minimalEffort } from "./measure.ts"

const [name = "", flag] = process.argv.slice(2)
// Standard output carries the table, and a passing `holds` prints a line.
console.info = () => {}
const table = await groups[name]?.(flag === "--quick" ? minimalEffort : fullEffort)
process.stdout.write(JSON.stringify(table))
