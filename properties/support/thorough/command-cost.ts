/** Measures the CPU time and memory of a `snowglobe` command, in its own process. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))

interface Cost {
  readonly code: number | null
  /** The lines of standard error. */
  readonly lines: readonly string[]
  /** The CPU time of all threads. */
  readonly cpuSeconds: number
  /** Peak resident memory. */
  readonly megabytes: number
}

/** A preloaded module that prints the process's resource usage as the last line of standard error. */
const reportUsageAtExit = `data:text/javascript,process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error([(userCPUTime + systemCPUTime) / 1e6, maxRSS / 1e3].join(" "))
})`

/** Measures a command that starts no child processes. The numbers are NaN if it was killed. */
export const costOf = (args: readonly string[]): Cost => {
  const { status, stderr } = spawnSync(process.execPath, ["--import", reportUsageAtExit, bin, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe"],
  })
  const lines = stderr.trim().split("\n")
  const [cpuSeconds, megabytes] = lines.pop()?.split(" ") ?? []
  return { code: status, lines, cpuSeconds: Number(cpuSeconds), megabytes: Number(megabytes) }
}
