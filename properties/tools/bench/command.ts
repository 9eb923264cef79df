/** Measures the wall-clock time and memory of `snowglobe` commands, each in its own process, from start to exit. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))

/** Runs Node with `args`, and returns the wall-clock seconds. */
const secondsOfNode = (args: readonly string[]): number => {
  const started = performance.now()
  spawnSync(process.execPath, args, { stdio: "ignore" })
  return (performance.now() - started) / 1000
}

export interface Cost {
  readonly code: number | null
  /** The lines of standard error. */
  readonly lines: readonly string[]
  /** Wall-clock time. `cpuSeconds` is the CPU time of all threads. */
  readonly seconds: number
  readonly cpuSeconds: number
  /** Peak resident memory. */
  readonly megabytes: number
}

/** A preloaded module that prints the process's resource usage as the last line of standard error. */
const reportUsageAtExit = `data:text/javascript,process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error([process.uptime(), (userCPUTime + systemCPUTime) / 1e6, maxRSS / 1e3].join(" "))
})`

/** Measures a command that starts no child processes. The numbers are NaN if it was killed. */
export const costOf = (args: readonly string[]): Cost => {
  const { status, stderr } = spawnSync(process.execPath, ["--import", reportUsageAtExit, bin, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe"],
  })
  const lines = stderr.trim().split("\n")
  const [seconds, cpuSeconds, megabytes] = lines.pop()?.split(" ") ?? []
  return { code: status, lines, seconds: Number(seconds), cpuSeconds: Number(cpuSeconds), megabytes: Number(megabytes) }
}

/** The wall-clock seconds of a command. */
const secondsOf = (args: readonly string[]): number => secondsOfNode([bin, ...args])

/** For each round, the time of `snowglobe list` divided by the start-up time of Node. */
export const startUpRatios = (rounds: number): readonly number[] =>
  Array.from({ length: rounds }, () => secondsOf(["list"]) / secondsOfNode(["-e", "0"]))

/** The wall-clock seconds of `snowglobe matrix` for all of `systems`. */
export const matrixSeconds = (systems: readonly string[]): number =>
  systems.reduce((seconds, system) => seconds + secondsOf(["matrix", system, "--json"]), 0)

/** The speed-up of `shake --jobs 2` over `--jobs 1`. */
export const twoJobsSpeedup = (runs: number): number => {
  const shake = (jobs: number) =>
    secondsOf(["shake", "replication/storm", "--runs", `${runs}`, "--jobs", `${jobs}`, "--json"])
  return shake(1) / shake(2)
}
