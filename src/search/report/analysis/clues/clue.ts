/** The type of a clue, and what its sources share. */

import type { Entry } from "#simulator/kernel"
import type { RunResult } from "#simulator/run"
import type { ViolatedInvariant } from "../happened-before.ts"
import type { RunSteps } from "../steps.ts"

/** A sentence about an entry. */
export interface Clue {
  readonly entry: Entry
  readonly what: string
  /** The clue applies only if one of these steps is tied to the violation. Without them, it describes where a node is stuck. */
  readonly about?: readonly Entry[]
  /** Further entries that the sentence needs in the diagram. */
  readonly shows?: readonly Entry[]
  /** Set on a request that took effect, and whose response never arrived. */
  readonly isUnanswered?: true
}

/** A violation in which to look for clues. */
export interface ClueContext {
  readonly result: RunResult
  readonly violated: ViolatedInvariant
  readonly steps: RunSteps
  /** The servers at which a liveness violation waits. */
  readonly stuck: readonly number[]
  /** The indexes of the invariant's events, and of their transitive causes. */
  readonly chain: ReadonlySet<number>
}

/** This many stops with the same error are a crash loop, and this many equal messages are a heartbeat. */
export const minSeries = 3

/** Whether a series of events still continues at the time `now`: the next one is overdue by at most the mean interval. */
export const isOngoing = (series: readonly Entry[], now: number): boolean => {
  const [first, last] = [series[0], series.at(-1)]
  if (first === undefined || last === undefined || series.length < minSeries) return false
  const meanInterval = (last.at - first.at) / (series.length - 1)
  return now - last.at <= 2 * meanInterval
}

/** Returns a test of whether the invariant has read an effect of a delivery. */
export const seenByInvariant = ({ steps, violated }: ClueContext): ((delivery: Entry) => boolean) => {
  const read = new Set(violated.read)
  return ({ index }) => steps.effectsOf(index).some((effect) => read.has(effect.index))
}

/** Quotes an entry, with the command tag of an SQL statement, such as `UPDATE 1`. */
export const quoteWithTag = (steps: RunSteps, entry: Entry): string => {
  const tag = / → ([A-Z]+ \d+)/.exec(steps.textOf(entry))?.[1]
  return tag === undefined ? steps.quote(entry) : `${steps.quote(entry)} (${tag})`
}
