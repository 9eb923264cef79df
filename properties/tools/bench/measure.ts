/**
 * The benchmark harness. It measures the main thread's CPU time over several rounds, alternating between the compared workloads.
 *
 * Each workload is warmed up, and its rounds are made long enough to rise above noise (some machines count CPU time in steps of 4 ms).
 * Ratios are taken within a round, so that a temporary slowdown of the machine affects both sides. The median is reported.
 */

export interface Workload {
  readonly name: string
  /** Does `size` units of work, and returns the number of operations. The cost of an operation must not depend on `size`. */
  readonly run: (size: number) => number | Promise<number>
  /** The minimum size of a round, for workloads that need more than the minimum CPU time. */
  readonly minSize?: number
}

export interface Effort {
  readonly rounds: number
  /** The minimum CPU time of a round, in milliseconds. */
  readonly roundMillis: number
  /** The minimum warm-up CPU time, in milliseconds. V8 is slow to optimise a program of many small functions. */
  readonly warmMillis: number
  /** Whether to use full-size workloads, including each workload's `minSize`. */
  readonly thorough: boolean
}

export const thorough: Effort = { rounds: 7, roundMillis: 150, warmMillis: 1200, thorough: true }
export const quick: Effort = { rounds: 2, roundMillis: 4, warmMillis: 0, thorough: false }

/** Nanoseconds per operation, for each round. */
export type Rounds = readonly number[]

const cpuMicros = (): number => {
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
  let size = effort.thorough ? (workload.minSize ?? 1) : 1
  let spent = 0
  for (;;) {
    const { micros } = await timed(workload, size)
    const share = micros / 1000 / effort.roundMillis
    spent += micros / 1000
    if (share >= 1 && spent >= effort.warmMillis) return size
    if (share < 1) size = Math.ceil(size * Math.min(8, Math.max(1.3, 1.2 / share)))
  }
}

/** Measures workloads in alternation, so that rounds with the same index are comparable. */
export const sideBySide = async <Name extends string>(
  workloads: Readonly<Record<Name, Workload>>,
  effort: Effort,
): Promise<Readonly<Record<Name, Rounds>>> => {
  const all = Object.entries(workloads) as [Name, Workload][]
  const rounds = Object.fromEntries(all.map(([name]) => [name, [] as number[]])) as Record<Name, number[]>
  const sizes = new Map<Name, number>()
  for (const [name, workload] of all) sizes.set(name, await warmUp(workload, effort))
  for (let round = 0; round < effort.rounds; round++) {
    for (const [name, workload] of all) {
      const { nanos } = await timed(workload, sizes.get(name) as number)
      rounds[name].push(nanos)
    }
  }
  return rounds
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
  if (actual !== expected) throw new Error(`${what}: ${actual}, claimed were ${expected}`)
}
