/**
 * Restarts of the receiver of a late message. The message then belongs to a conversation of which the node remembers only what it has
 * stored. Delays and restarts that are chosen independently seldom meet in that order.
 */

import type { Prng } from "#simulator/kernel"
import type { Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { restartOf } from "./correlated.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** The share of the runs that have such restarts. The others keep the progress that a restart would undo. */
const runShare = 0.5
/** The probability that a delay leads to a restart, in such a run. */
const restartChance = 0.3

/** Adds such restarts to a strategy that delays messages. Each comes in the second half of a delay. */
export const withLateRestarts = (run: Run, prng: Prng, inner: Omit<RunningStrategy, "wakesAt">): RunningStrategy => {
  if (!prng.chance(runShare)) return inner
  /** For each server, when the last message for which it restarts arrives, in microseconds. Another restart would lose that message. */
  const arrivals = new Map(run.setup.nodes.map(({ id }) => [id, 0]))
  const restarts: Pick<Fault, "target" | "at">[] = []
  let isTriggered = false
  return {
    ...inner,
    isTrigger: (entry) => {
      if (inner.isTrigger?.(entry)) isTriggered = true
      return isTriggered || restarts.length > 0
    },
    onSend: (message) => {
      const fault = inner.onSend?.(message)
      const delay = (fault?.kind === "clog" ? fault.for : fault?.value) ?? 0
      const { to: target } = message
      if (delay > 0 && run.now > (arrivals.get(target) ?? run.now) && prng.chance(restartChance)) {
        arrivals.set(target, run.now + delay)
        restarts.push({ target, at: run.now + Math.ceil(delay / 2) + prng.below(Math.ceil(0.45 * delay)) })
      }
      return fault
    },
    nextFaults: (id) => {
      const others = isTriggered ? (inner.nextFaults?.(id) ?? []) : []
      isTriggered = false
      const own = restarts.splice(0).filter(({ at }) => at > run.now)
      return [...others, ...own.map((each, nth) => restartOf({ ...each, id: `${id}l${nth}` }, 0, prng))]
    },
  }
}
