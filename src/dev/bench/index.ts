/**
 * `npm run bench [-- --json] [--quick] [--only GROUP]...`: measures this machine, this engine and this version, and prints the table.
 *
 * Nothing fails here but a workload that did something else than it claims.
 */
import { availableParallelism, cpus } from "node:os"
import { parseArgs } from "node:util"
import { bench, groupNames } from "./groups.ts"
import { quick, thorough } from "./measure.ts"
import { type Report, table } from "./table.ts"

const refuse = (line: string): never => {
  console.error(line)
  process.exit(3)
}

const asked = () => {
  try {
    const options = {
      json: { type: "boolean" },
      quick: { type: "boolean" },
      only: { type: "string", multiple: true },
    } as const
    return parseArgs({ options }).values
  } catch {
    return refuse("bench takes --json, --quick and --only GROUP, and nothing else")
  }
}

const values = asked()
const stranger = values.only?.find((each) => !groupNames.includes(each))
if (stranger !== undefined) refuse(`--only ${stranger} is no group; there are ${groupNames.join(", ")}`)

const tell = (group: string) => {
  if (process.stderr.isTTY) process.stderr.write(`measuring ${group}\n`)
}

const report: Report = {
  machine: {
    node: process.version.slice(1),
    cpus: availableParallelism(),
    model: cpus()[0]?.model.trim() ?? "unknown",
  },
  rows: await bench(values.quick ? quick : thorough, tell, values.only),
}
process.stdout.write(values.json ? `${JSON.stringify(report)}\n` : table(report))
