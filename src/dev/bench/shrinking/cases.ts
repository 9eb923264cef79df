/**
 * What is known of the unsound designs of the replicated log: how few lines (operations and faults) break the first invariant that
 * each of them breaks, in a way that does not hang on the dice; and under seeds 1, 2, 3 …, a run of a shake that does.
 */

import { shrinkFound, sweep, type ViolationFound } from "#explore"
import { ordinaryStorm, type Scenario, storm } from "#run"
import { scenarios } from "#scenarios"
import { systems } from "#systems"
import { firstViolations } from "./first-violations.ts"

const defaultStorm = scenarios.find(({ name }) => name === "replication/storm") as Scenario
const small = { ...ordinaryStorm, millis: 2000, operations: 24, faults: 8, settleMillis: 6000 }

/** The storms are small: what breaks in them is soon found. */
export const smallStorm: Scenario = { ...defaultStorm, inputs: storm(defaultStorm, small) }

/** How few lines break each unsound design's first invariant. */
export const fewest: Readonly<Record<string, number>> = {
  // A write, and a crash of the primary before the others have it.
  "ack=local": 2,
  "ack=memory": 2,
  // A client that reads its own write, and a primary that pauses meanwhile.
  "read=primary": 2,
  // One call that writes, and reads what it wrote.
  "read=any": 1,
  "read=sticky": 1,
  // The same, and a primary that comes back from a crash before it has applied the write again.
  "read=cookie": 2,
  // Whoever does not see the primary.
  "promote=latest": 1,
  // A write that only the primary has, and a crash.
  "rejoin=resume": 2,
  // Entries that come before those they follow: any change of primary.
  "apply=on-arrival": 1,
  // A write that a crash tears, or bytes that rot before one; the first record of all is enough where the dice tear it.
  "recover=trust-length": 2,
  // As many writes as take longer to apply than there is time.
  "backlog=unbounded": 3,
}

/** Of how many seeds the properties shrink what each design's shakes find: of those that take seconds, fewer. */
export const seedsInTests: Readonly<Record<string, number>> = {
  "ack=local": 2,
  "ack=memory": 2,
  "read=primary": 1,
  "read=any": 46,
  "read=sticky": 46,
  "read=cookie": 2,
  "promote=latest": 12,
  "rejoin=resume": 3,
  "apply=on-arrival": 81,
  "recover=trust-length": 4,
  "backlog=unbounded": 1,
}

/** Those values, by their first broken invariant. Flaws that take several elections are not among them: small storms never find these. */
export const unsound = Object.entries(systems[0]?.designs ?? {}).flatMap(([choice, { values }]) =>
  Object.entries(values).flatMap(([value, { breaks }]) => {
    const name = `${choice}=${value}`
    return breaks[0] !== undefined && name in fewest
      ? [{ name, design: { [choice]: value }, invariant: breaks[0] }]
      : []
  }),
)

export type FlawedDesign = (typeof unsound)[number]

/** The first run of a shake under a seed that breaks the invariant, from a run on. */
export const findViolatingRun = ({ design, invariant }: FlawedDesign, seed: number, from: number): number => {
  const { findings } = sweep(smallStorm, { seed, design, invariant }, from, from + 20_000)
  const [first] = findings
  if (first === undefined) throw new Error(`Seed ${seed} breaks nothing.`)
  return first.run
}

/** The run that is known to break the invariant; where it no longer does, the next one that does. */
const violatingRun = (value: FlawedDesign, seed: number): number => findViolatingRun(value, seed, firstViolations[value.name]?.[seed - 1] ?? 1)

/** What a shake under a seed ends with, and how long it took to get there from what it had found, in real milliseconds. */
export const shrunk = (
  value: FlawedDesign,
  seed: number,
): { readonly violation: ViolationFound; readonly millis: number } => {
  const { design, invariant } = value
  const run = violatingRun(value, seed)
  const started = performance.now()
  const violation = shrinkFound(
    smallStorm,
    { seed, design, invariant },
    { _tag: "violation", run, invariant, reason: "" },
  )
  return { violation, millis: performance.now() - started }
}

export const linesOf = ({ input }: ViolationFound): number => input.operations.length + input.faults.length

export interface ShrinkStatistics {
  /** Of every unsound design, how many seeds ended with so many lines. */
  readonly distribution: readonly {
    readonly name: string
    readonly lines: readonly (readonly [lines: number, seeds: number])[]
  }[]
  /** The share of all seeds that ended with as few lines as are known to do. */
  readonly minimalShare: number
  /** Milliseconds of a shrink, sorted. */
  readonly millis: readonly number[]
}

/** Shrinks what so many seeds find, dealt out to the unsound designs. */
export const shrinkSeeds = (seeds: number): ShrinkStatistics => {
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
    minimalShare: atFewest / seeds,
    millis: millis.sort((a, b) => a - b),
  }
}

const timed = (value: (typeof unsound)[number], seed: number) => {
  const found = shrunk(value, seed)
  return { lines: linesOf(found.violation), took: found.millis }
}
