/**
 * `npm run bench [-- --json] [--only GROUP]...` runs the benchmarks, and prints a table for each group. Progress goes to standard error.
 *
 * A ratio over its limit is marked, but it is not an error, because a busy machine can cause it. A workload throws only if it does not
 * do the work that it reports.
 */
import { spawnSync } from "node:child_process"
import { availableParallelism, cpus } from "node:os"
import { fileURLToPath } from "node:url"
import { parseArguments, usageError } from "../arguments.ts"
import { groups } from "./groups.ts"
import { formatTable, type Table } from "./table.ts"

/**
 * Each group gets its own process, because V8 optimises shared code for the workloads that it has already seen. V8 compiles and
 * collects garbage on the main thread, so that this work is counted, and a busy machine does not delay it.
 */
const measure = (group: string): Table => {
  const script = fileURLToPath(new URL("group.ts", import.meta.url))
  const { status, stdout } = spawnSync(process.execPath, [...process.execArgv, "--single-threaded", script, group], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  })
  return status === 0 ? (JSON.parse(stdout) as Table) : process.exit(4)
}

const names = Object.keys(groups)
const { json, only = names } = parseArguments({
  options: { json: { type: "boolean" }, only: { type: "string", multiple: true } },
}).values
const unknown = only.find((each) => !names.includes(each))
if (unknown !== undefined) usageError(`there is no group "${unknown}"; --only takes one of ${names.join(", ")}`)

const machine = `Node ${process.version.slice(1)} on ${availableParallelism()} × ${cpus()[0]?.model.trim() ?? "unknown CPU"}`
if (json) {
  console.log(JSON.stringify({ machine, groups: Object.fromEntries(only.map((name) => [name, measure(name)])) }))
} else {
  console.log(`${machine}. CPU times are medians of several rounds.`)
  for (const name of only) console.log(`\n${name}: ${formatTable(measure(name))}`)
}
