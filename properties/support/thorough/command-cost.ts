/** Measures the memory of a `snowglobe` command, in its own process. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))

interface Cost {
  readonly code: number | null
  /** The lines of standard error. */
  readonly lines: readonly string[]
  /** Peak resident memory. */
  readonly megabytes: number
}

/** A preloaded module that prints the process's peak memory as the last line of standard error. */
const reportUsageAtExit = `data:text/javascript,process.on("exit", () => console.error(String(process.resourceUsage().maxRSS / 1e3)))`

/** Measures a command that starts no child processes. */
export const costOf = (args: readonly string[]): Cost => {
  const { status, stderr } = spawnSync(process.execPath, ["--import", reportUsageAtExit, bin, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe"],
  })
  const lines = stderr.trim().split("\n")
  const megabytes = Number(lines.pop())
  return { code: status, lines, megabytes }
}
