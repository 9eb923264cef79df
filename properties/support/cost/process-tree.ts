/**
 * Measures the CPU time of this process and of every process that it has started, directly or not.
 *
 * The kernel adds a child's time to its parent only when the parent waits for it. Nothing waits for most processes of Chromium, or
 * for a daemon. So the tree is sampled while it lives, and only its growth counts. Except on Linux, only this process counts.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { setInterval } from "node:timers"

interface Stat {
  readonly parent: number
  /** The time of the children that the process has waited for. */
  readonly childTicks: number
  readonly ownTicks: number
}

const ticksPerSecond = 100
const sampleMillis = 200
const hasProc = existsSync("/proc/self/stat")

/** A daemon has lost its parent, but still has the variables that it has inherited. */
const marker = `SNOWGLOBE_TEST_WORKER=${process.pid}`
process.env.SNOWGLOBE_TEST_WORKER = String(process.pid)

/** It is undefined for a process that has just ended, or that belongs to another user. */
const readProc = (pid: number, file: string): string | undefined => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1")
  } catch {
    return undefined
  }
}

/** The fields are those of proc_pid_stat(5). The program's name comes first, and may contain spaces. */
const statOf = (pid: number): Stat | undefined => {
  const text = readProc(pid, "stat")
  if (text === undefined) return undefined
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ")
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = fields.slice(11, 15).map(Number)
  return { parent: Number(fields[1]), ownTicks: user + system, childTicks: childUser + childSystem }
}

/** Whether each process of the last sample belongs to the tree. That is decided once, so a sample reads only the tree's own files. */
let membership = new Map<number, boolean>()

const descendants = (): readonly number[] => {
  const known = membership
  const belongs = (pid: number): boolean => {
    if (pid === process.pid) return true
    const parent = known.has(pid) ? undefined : statOf(pid)?.parent
    if (parent === undefined) return known.get(pid) ?? false
    return belongs(parent) || (readProc(pid, "environ")?.split("\0").includes(marker) ?? false)
  }
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger)
  membership = new Map(pids.map((pid) => [pid, belongs(pid)]))
  return pids.filter((pid) => pid !== process.pid && membership.get(pid))
}

let lastTicks = 0
let countedTicks = 0

const sample = (): void => {
  let ticks = statOf(process.pid)?.childTicks ?? 0
  for (const stat of descendants().map(statOf)) if (stat) ticks += stat.ownTicks + stat.childTicks
  // The sum falls when a process ends that no member of the tree waits for.
  countedTicks += Math.max(0, ticks - lastTicks)
  lastTicks = ticks
}

if (hasProc) setInterval(sample, sampleMillis).unref()

/** The CPU seconds that the tree has used so far. */
export const cpuSeconds = (): number => {
  if (hasProc) sample()
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6 + countedTicks / ticksPerSecond
}
