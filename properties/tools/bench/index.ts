/**
 * `npm run bench [-- --json] [--quick] [--only GROUP]...` runs the benchmarks, and prints a table for each group. Progress goes to standard error.
 * `--against COMMIT` compares the searches with those of that commit instead. `--quick` only shows that the workloads run, and its times mean nothing.
 *
 * A ratio over its limit is marked, but it is not an error, because a busy machine can cause it. A workload throws only if it does not
 * do the work that it reports.
 */
import { spawnSync } from "node:child_process"
import { availableParallelism, cpus } from "node:os"
import { fileURLToPath } from "node:url"
import { parseArguments, usageError } from "../arguments.ts"
import { checkOut, drift, usualSearches } from "./drift.ts"
import { formatTable, type Table } from "./table.ts"

/**
 * Each group gets its own process, because V8 optimises shared code for the workloads that it has already seen. V8 compiles and
 * collects garbage on the main thread, so that this work is counted, and a busy machine does not delay it.
 */
const measure = (group: string): Table => {
  const script = fileURLToPath(new URL("group.ts", import.meta.url))
  const args = [...process.execArgv, "--single-threaded", script, group, ...(quick ? ["--quick"] : [])]
  const { status, stdout } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  })
  return status === 0 ? (JSON.parse(stdout) as Table) : process.exit(4)
}

/** Compares the working tree with a commit. */
const measureAgainst = (commit: string): Table => {
  const args = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${commit}^{commit}`]
  const { status, stdout } = spawnSync("git", args, { cwd: import.meta.dirname, encoding: "utf8" })
  return status === 0 ? drift(checkOut(stdout.trim()), usualSearches, 3) : usageError(`there is no commit "${commit}"`)
}

const { json, quick, only, against } = parseArguments({
  options: {
    json: { type: "boolean" },
    quick: { type: "boolean" },
    only: { type: "string", multiple: true },
    against: { type: "string" },
  },
}).values
if (against !== undefined && (only !== undefined || quick))
  usageError(`--against has its own searches; remove ${quick ? "--quick" : "--only"}`)
// The groups load all of Snowglobe.
const names = against === undefined ? Object.keys((await import("./groups.ts")).groups) : []
const unknown = only?.find((each) => !names.includes(each))
if (unknown !== undefined) usageError(`there is no group "${unknown}"; --only takes one of ${names.join(", ")}`)

const selected = against === undefined ? (only ?? names) : [against]
const tableOf = against === undefined ? measure : measureAgainst
const machine = `Node ${process.version.slice(1)} on ${availableParallelism()} × ${cpus()[0]?.model.trim() ?? "unknown CPU"}`
if (json) {
  console.log(JSON.stringify({ machine, groups: Object.fromEntries(selected.map((name) => [name, tableOf(name)])) }))
} else {
  console.log(`${machine}. CPU times are medians of several rounds.`)
  for (const name of selected) console.log(`\n${name}: ${formatTable(tableOf(name))}`)
}
