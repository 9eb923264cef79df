/** Client calls that a nemesis starts during a run. Each becomes an ordinary operation in the input. */

import type { Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"

export interface CallScheduler {
  /** When to call `start` at the latest. */
  readonly wakesAt: () => number
  /** Starts calls until the run's usual number is in progress, or on every idle client if `all` is set. */
  readonly start: (all?: boolean) => void
}

/** Makes the calls of `pending` in order, a few at a time. A call may go to any client of its system. */
export const callSchedulerOf = (run: Run, prng: Prng, pending: readonly Operation[], spread: number): CallScheduler => {
  const { calmAt } = run.input
  // Concurrent calls cause races, but they also repair or overwrite the damage that a single call would reveal.
  const concurrency = prng.pick([1, 2, 2, 4])
  const clients = run.parts.flatMap((part) => {
    const calls = pending.filter(({ client }) => part.clients.some(({ id }) => id === client))
    return part.clients.map(({ id }) => ({ id, calls, calledAt: 0 }))
  })
  let wakesAt = prng.logUniform(calmAt / 100, calmAt / 8)
  return {
    wakesAt: () => wakesAt,
    start: (all = false) => {
      wakesAt = run.now + Math.ceil(calmAt / 30)
      const idle = clients.filter(({ id }) => run.isIdle(id))
      // A call that is stuck does not hold up the others.
      const busy = clients.filter((each) => !idle.includes(each) && each.calledAt > run.now - calmAt / 10)
      for (const client of prng.shuffle(idle).slice(0, all ? undefined : Math.max(0, concurrency - busy.length))) {
        const at = run.now + 10 + prng.below(prng.pick([1000, spread]))
        // Some calls are saved for the rest of the run.
        const allowed = pending.length * (0.2 + (0.8 * run.now) / calmAt)
        const next = at < calmAt && run.input.operations.length < allowed ? client.calls.shift() : undefined
        if (next === undefined) continue
        client.calledAt = at
        run.call({ ...next, client: client.id, at })
      }
    },
  }
}
