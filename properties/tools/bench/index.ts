/**
 * `npm run bench [-- --json] [--quick] [--only GROUP]...` runs the benchmarks and prints a table.
 *
 * A missed budget is not an error. A workload throws only if it does not do the work that it reports.
 */
import { availableParallelism, cpus } from "node:os"
import { parseArgs } from "node:util"
import { bench, groupNames } from "./groups.ts"
import { quick, thorough } from "./measure.ts"
import { formatTable, type Report } from "./table.ts"

const usageError = (line: string): never => {
  console.error(line)
  process.exit(3)
}

const parseFlags = () => {
  try {
    const options = {
      json: { type: "boolean" },
      quick: { type: "boolean" },
      only: { type: "string", multiple: true },
    } as const
    return parseArgs({ options }).values
  } catch {
    return usageError("bench takes --json, --quick and --only GROUP, and nothing else")
  }
}

const values = parseFlags()
const unknownGroup = values.only?.find((each) => !groupNames.includes(each))
if (unknownGroup !== undefined) usageError(`--only ${unknownGroup} is no group; there are ${groupNames.join(", ")}`)

const printProgress = (group: string) => {
  if (process.stderr.isTTY) process.stderr.write(`measuring ${group}\n`)
}

const report: Report = {
  machine: {
    node: process.version.slice(1),
    cpus: availableParallelism(),
    model: cpus()[0]?.model.trim() ?? "unknown",
  },
  rows: await bench(values.quick ? quick : thorough, printProgress, values.only),
}
process.stdout.write(values.json ? `${JSON.stringify(report)}\n` : formatTable(report))
