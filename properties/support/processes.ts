/** Lists the processes of the machine. On Linux that starts no process, so a test that polls starts the same number on any machine. */
import { execFileSync } from "node:child_process"
import { existsSync, readdirSync, readFileSync } from "node:fs"

interface Process {
  readonly pid: number
  readonly parent: number
  readonly group: number
  /** One letter, such as `T` for a stopped process. */
  readonly state: string
  readonly command: string
}

/** The fields are those of proc_pid_stat(5). The program's name comes first, and may contain spaces. */
const readProcess = (pid: number): readonly Process[] => {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8")
    const [state = "", parent, group] = stat.slice(stat.lastIndexOf(")") + 2).split(" ")
    const command = readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ")
    return [{ pid, parent: Number(parent), group: Number(group), state, command }]
  } catch {
    // It has just ended.
    return []
  }
}

const fromProc = (): readonly Process[] =>
  readdirSync("/proc").map(Number).filter(Number.isInteger).flatMap(readProcess)

const fromPs = (): readonly Process[] => {
  const table = execFileSync("ps", ["-A", "-ww", "-o", "pid=,ppid=,pgid=,stat=,args="], { encoding: "utf8" })
  return Array.from(table.matchAll(/^ *(\d+) +(\d+) +(\d+) (\S)\S* +(.*)/gm), (row) => {
    const [, pid, parent, group, state = "", command = ""] = row
    return { pid: Number(pid), parent: Number(parent), group: Number(group), state, command }
  })
}

const list = existsSync("/proc/self/stat") ? fromProc : fromPs

/** All processes that have not ended. A zombie has ended, and only waits for the system to notice. */
export const processes = (): readonly Process[] => list().filter(({ state }) => state !== "Z")
