/**
 * The benchmark harness. It measures the main thread's CPU time over several rounds, alternating between the compared workloads.
 *
 * Each workload is warmed up, and its rounds are made long enough to rise above noise (some machines count CPU time in steps of 4 ms).
 * Ratios are taken within a round, so that a temporary slowdown of the machine affects both sides. The median is reported.
 */
import { withProgress } from "../progress.ts"

export interface Workload {
  readonly name: string
  /** Does `size` units of work, and returns the number of operations. The cost of an operation must not depend on `size`. */
  readonly run: (size: number) => number | Promise<number>
}

export interface Effort {
  readonly rounds: number
  /** The minimum CPU time of a round, in milliseconds. */
  readonly roundMillis: number
  /** The minimum warm-up CPU time, in milliseconds. V8 is slow to optimise a program of many small functions. */
  readonly warmMillis: number
  /** The number of runs of each system in one pass. */
  readonly runs: number
  /** The number of passes that warm a system up. Its first runs are slower, because V8 has not optimised it yet. */
  readonly warmPasses: number
  /** The length of each of the 5 periods of a long run, in simulated milliseconds. */
  readonly periodMillis: number
  /** The share of its usual runs that a whole command makes. */
  readonly commandShare: number
  /** Whether the group `growth` runs a job at both of its sizes. Otherwise it runs the small one once. */
  readonly comparesSizes: boolean
}

export const fullEffort: Effort = {
  rounds: 7,
  roundMillis: 150,
  warmMillis: 1200,
  runs: 25,
  warmPasses: 6,
  periodMillis: 60_000,
  commandShare: 1,
  comparesSizes: true,
}

/** Enough to execute every workload, and too little for meaningful times. */
export const minimalEffort: Effort = {
  rounds: 1,
  roundMillis: 0,
  warmMillis: 0,
  runs: 1,
  warmPasses: 0,
  periodMillis: 200,
  commandShare: 0.01,
  comparesSizes: false,
}

/** Nanoseconds per operation, for each round. */
export type Rounds = readonly number[]

export const cpuMicros = (): number => {
  const { user, system } = process.threadCpuUsage()
  return user + system
}

const timed = async (workload: Workload, size: number): Promise<{ micros: number; nanos: number }> => {
  const before = cpuMicros()
  const operations = await workload.run(size)
  // A round shorter than the counter's resolution must not count as 0.
  const micros = Math.max(1, cpuMicros() - before)
  return { micros, nanos: (micros * 1000) / operations }
}

/** Grows the size until a round is long enough and the warm-up time has passed. Returns that size. */
const warmUp = async (workload: Workload, effort: Effort): Promise<number> => {
  let size = 1
  let spent = 0
  for (;;) {
    const { micros } = await timed(workload, size)
    const share = micros / 1000 / effort.roundMillis
    spent += micros / 1000
    if (share >= 1 && spent >= effort.warmMillis) return size
    if (share < 1) size = Math.ceil(size * Math.min(8, Math.max(1.3, 1.2 / share)))
  }
}

/** Yields the numbers from 1 to `count`, and shows each on standard error. */
export const eachRound = (count: number): Iterable<number> =>
  withProgress(
    "measuring",
    Array.from({ length: count }, (_, nth) => nth + 1),
    () => "rounds",
  )

/** Measures workloads in alternation, so that rounds with the same index are comparable. Returns the rounds of each workload. */
export const sideBySide = async (workloads: readonly Workload[], effort: Effort): Promise<readonly Rounds[]> => {
  const all: { readonly workload: Workload; readonly size: number; readonly rounds: number[] }[] = []
  for (const workload of withProgress("calibrating", workloads, ({ name }) => name))
    all.push({ workload, size: await warmUp(workload, effort), rounds: [] })
  for (const _ of eachRound(effort.rounds)) {
    for (const { workload, size, rounds } of all) rounds.push((await timed(workload, size)).nanos)
  }
  return all.map(({ rounds }) => rounds)
}

export const median = (values: readonly number[]): number => {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1
    ? (sorted[middle] as number)
    : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2
}

/** The median of the per-round ratios `slow / fast`. */
export const medianRatio = (slow: Rounds, fast: Rounds): number =>
  median(slow.map((nanos, round) => nanos / (fast[round] as number)))

/** Throws if a workload did not do the work that it reports, because its timing would be meaningless. */
export const assertCount = (what: string, actual: number, expected: number): void => {
  if (actual !== expected) throw new Error(`${what}: ${actual}, expected ${expected}`)
}
