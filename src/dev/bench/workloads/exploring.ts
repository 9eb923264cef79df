/** What an explorer waits for: a shake in one process and in two, and what shrinking ends with. By the wall clock. */
import { bin, secondsOfNode } from "../command.ts"
import { fewest, linesOf, shrunk, unsound } from "../shrinking/known.ts"

/** The real seconds that a command takes. */
const secondsOf = (args: readonly string[]): number => secondsOfNode([bin, ...args])

/** How many times as long as Node by itself the shortest command takes. */
export const startUp = (rounds: number): readonly number[] =>
  Array.from({ length: rounds }, () => secondsOf(["list"]) / secondsOfNode(["-e", "0"]))

/** How long it takes to judge all designs of some systems, in real seconds. */
export const judged = (systems: readonly string[]): number =>
  systems.reduce((seconds, system) => seconds + secondsOf(["matrix", system, "--json"]), 0)

/** How many times as fast two processes are as one, in so many runs. */
export const twoJobs = (runs: number): number => {
  const shake = (jobs: number) =>
    secondsOf(["shake", "replication/storm", "--runs", `${runs}`, "--jobs", `${jobs}`, "--json"])
  return shake(1) / shake(2)
}

export interface Ends {
  /** Of every unsound design, how many seeds ended with so many lines. */
  readonly distribution: readonly {
    readonly name: string
    readonly lines: readonly (readonly [lines: number, seeds: number])[]
  }[]
  /** The share of all seeds that ended with as few lines as are known to do. */
  readonly atFewest: number
  /** Milliseconds of a shrink, sorted. */
  readonly millis: readonly number[]
}

/** Shrinks what so many seeds find, dealt out to the unsound designs. */
export const shrinkSeeds = (seeds: number): Ends => {
  const ends = unsound.map(() => new Map<number, number>())
  const millis: number[] = []
  let atFewest = 0
  for (let nth = 0; nth < seeds; nth++) {
    const which = nth % unsound.length
    const value = unsound[which] as (typeof unsound)[number]
    const { lines, took } = timed(value, 1 + Math.floor(nth / unsound.length))
    const counts = ends[which] as Map<number, number>
    counts.set(lines, (counts.get(lines) ?? 0) + 1)
    millis.push(took)
    if (lines <= (fewest[value.name] ?? 0)) atFewest++
  }
  return {
    distribution: unsound.map(({ name }, which) => ({
      name,
      lines: [...(ends[which] as Map<number, number>)].sort(([a], [b]) => a - b),
    })),
    atFewest: atFewest / seeds,
    millis: millis.sort((a, b) => a - b),
  }
}

const timed = (value: (typeof unsound)[number], seed: number) => {
  const found = shrunk(value, seed)
  return { lines: linesOf(found.violation), took: found.millis }
}
