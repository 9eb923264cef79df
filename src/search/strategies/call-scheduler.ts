/** Client calls that a strategy starts during a run. Each becomes an ordinary operation in the input. */

import type { Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"

/** The choices for a run's usual number of calls in progress. Concurrent calls cause races, but can also repair or overwrite damage. */
const concurrencies = [1, 2, 2, 4]

/** Times as divisors of `calmAt`: the range of the first calls, the longest pause between two rounds, and the age of a stuck call. */
const divisors = { earliestStart: 100, latestStart: 8, pause: 30, stuck: 10 }

/** A call starts at least `minDelay` microseconds from now. Half of the calls are within `burstSpread` of that, so that they race. */
const [minDelay, burstSpread] = [10, 1000]

/** The share of the calls that may start at once. The others are released evenly until `calmAt`, so that late faults meet calls too. */
const initialShare = 0.2

export interface CallScheduler {
  /** When to call `start` at the latest. */
  readonly wakesAt: () => number
  /** Starts calls until the run's usual number is in progress, or on every idle client if `all` is set. */
  readonly start: (all?: boolean) => void
}

/** Makes the calls of `pending` in order, a few at a time. A call may go to any client. */
export const callSchedulerOf = (run: Run, prng: Prng, pending: readonly Operation[], spread: number): CallScheduler => {
  const { calmAt } = run.input
  const concurrency = prng.pick(concurrencies)
  const clients = run.setup.clients.map(({ id }) => ({ id, calledAt: 0 }))
  const calls = [...pending]
  let wakesAt = prng.logUniform(calmAt / divisors.earliestStart, calmAt / divisors.latestStart)
  return {
    wakesAt: () => wakesAt,
    start: (all = false) => {
      wakesAt = run.now + Math.ceil(calmAt / divisors.pause)
      const idle = clients.filter(({ id }) => run.isIdle(id))
      // A call that is stuck does not hold up the others.
      const busy = clients.filter((each) => !idle.includes(each) && each.calledAt > run.now - calmAt / divisors.stuck)
      for (const client of prng.shuffle(idle).slice(0, all ? undefined : Math.max(0, concurrency - busy.length))) {
        const at = run.now + minDelay + prng.below(prng.pick([burstSpread, spread]))
        const allowed = pending.length * (initialShare + ((1 - initialShare) * run.now) / calmAt)
        const next = at < calmAt && run.input.operations.length < allowed ? calls.shift() : undefined
        if (next === undefined) continue
        client.calledAt = at
        run.call({ ...next, client: client.id, at })
      }
    },
  }
}
