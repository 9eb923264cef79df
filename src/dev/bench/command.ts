/** What a command takes as a process of its own, from its start to its exit. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"

export const bin = fileURLToPath(new URL("../../bin/snowglobe", import.meta.url))

/** The real seconds that Node takes for something. */
export const secondsOfNode = (args: readonly string[]): number => {
  const started = performance.now()
  spawnSync(process.execPath, args, { stdio: "ignore" })
  return (performance.now() - started) / 1000
}

export interface Cost {
  readonly code: number | null
  /** What it wrote to standard error. */
  readonly lines: readonly string[]
  /** By the wall clock, and of all processors together. */
  readonly seconds: number
  readonly cpuSeconds: number
  /** The most memory that it had at a time. */
  readonly megabytes: number
}

/** Has a process say in its last line what it took. */
const reportUsageAtExit = `data:text/javascript,process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error([process.uptime(), (userCPUTime + systemCPUTime) / 1e6, maxRSS / 1e3].join(" "))
})`

/** Of a command that starts no other processes. Figures are NaN where it was killed. */
export const costOf = (args: readonly string[]): Cost => {
  const { status, stderr } = spawnSync(process.execPath, ["--import", reportUsageAtExit, bin, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe"],
  })
  const lines = stderr.trim().split("\n")
  const [seconds, cpuSeconds, megabytes] = lines.pop()?.split(" ") ?? []
  return { code: status, lines, seconds: Number(seconds), cpuSeconds: Number(cpuSeconds), megabytes: Number(megabytes) }
}

/** The real seconds that a command takes. */
const secondsOf = (args: readonly string[]): number => secondsOfNode([bin, ...args])

/** How many times as long as Node by itself the shortest command takes. */
export const startUpRatios = (rounds: number): readonly number[] =>
  Array.from({ length: rounds }, () => secondsOf(["list"]) / secondsOfNode(["-e", "0"]))

/** How long it takes to judge all designs of some systems, in real seconds. */
export const matrixSeconds = (systems: readonly string[]): number =>
  systems.reduce((seconds, system) => seconds + secondsOf(["matrix", system, "--json"]), 0)

/** How many times as fast two processes are as one, in so many runs. */
export const twoJobsSpeedup = (runs: number): number => {
  const shake = (jobs: number) =>
    secondsOf(["shake", "replication/storm", "--runs", `${runs}`, "--jobs", `${jobs}`, "--json"])
  return shake(1) / shake(2)
}
