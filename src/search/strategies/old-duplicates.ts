/**
 * Old duplicates. A copy that follows its original at once finds the same state, so it shows only a missing idempotence. One that
 * arrives after later messages also shows a missing sequence number, or a memory of requests that is too short.
 */

import type { Prng } from "#simulator/kernel"
import type { Run } from "#simulator/run"
import { eventClassifier, rarityOf } from "./event-triggers.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** Duplicates about equally many messages of each type. Every copy arrives before the recovery phase. */
export const oldDuplicates = (run: Run, prng: Prng): Omit<RunningStrategy, "wakesAt"> => {
  const { calmAt } = run.input
  const copiesPerType = prng.pick([1, 3, 9])
  const shortestDelay = calmAt / prng.pick([500, 50, 5])
  const typeOf = eventClassifier()
  const counts = new Map<string, number>()
  let type = ""
  return {
    isTrigger: (entry) => {
      type = typeOf(entry) ?? type
      return false
    },
    onSend: ({ from, to, key }) => {
      const count = (counts.get(type) ?? 0) + 1
      counts.set(type, count)
      const longestDelay = calmAt - run.now
      if (longestDelay <= shortestDelay || !prng.chance(rarityOf(run, count, copiesPerType))) return undefined
      return { kind: "twice", target: `${from}->${to}#${key}`, value: prng.logUniform(shortestDelay, longestDelay) }
    },
  }
}
