/**
 * Link priorities, after PCT (Burckhardt et al. 2010, "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs").
 * PCT gives each thread a random priority, and changes priorities at a few random points. Here, a link with a low priority
 * holds its messages until the next such point, so that whole conversations overtake each other.
 */

import type { Prng } from "#simulator/kernel"
import type { Run } from "#simulator/run"
import type { RunningStrategy } from "./running-strategy.ts"

/** The share of the links that have a low priority at any time. */
const lowShare = 0.3
const changePointCounts = [2, 4, 8]
/** Stalled links resume up to this many microseconds after a change point, so that they resume in a random order. */
const maxResumeDelay = 50_000

export const linkPriorities = (run: Run, prng: Prng): RunningStrategy => {
  const { calmAt } = run.input
  const changes = Array.from({ length: prng.pick(changePointCounts) }, () => prng.below(calmAt)).sort((a, b) => a - b)
  /** Until when each link keeps its priority. It is drawn at the link's first message, so idle links get no faults. */
  const keptUntil = new Map<string, number>()
  return {
    onSend: ({ from, to }) => {
      const link = `${from}->${to}`
      if (run.now < (keptUntil.get(link) ?? 0)) return undefined
      const change = changes.find((at) => at > run.now) ?? calmAt
      const isLow = prng.chance(lowShare)
      const until = isLow ? Math.min(calmAt, change + prng.below(maxResumeDelay)) : change
      keptUntil.set(link, until)
      return isLow ? { kind: "clog", target: link, for: until - run.now } : undefined
    },
  }
}
