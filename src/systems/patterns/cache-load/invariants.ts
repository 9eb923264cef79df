/** The invariants of the `cache-load` system. */
import {
  always,
  available,
  bounded,
  calls,
  type EventOrigin,
  exits,
  facts,
  faults,
  latest,
  recoversUnderLoad,
  successes,
} from "#simulator/kit"
import { clientTimeoutMillis, databaseValue, Placement, QueueDelay, Site } from "./cache-tier.ts"

export const invariants = {
  "database-queue-stays-short": bounded(
    "No query waits for the database longer than the client's timeout.",
    facts(QueueDelay).map(({ millis }) => millis),
    () => clientTimeoutMillis,
    "the queueing delay in ms",
  ),
  "other-caches-keep-their-keys": always(
    "A key moves only from a failed cache node, or to a recovered one.",
    ({ on, check }) => {
      const history: { readonly placement: typeof Placement.Type; readonly at: EventOrigin }[] = []
      const lastCrash = latest(on, exits)
      on(facts(Placement), (current, at) => {
        for (const { placement: previous, at: before } of history) {
          const key = previous.owners.findIndex((owner, index) => {
            const other = current.owners[index] ?? ""
            return owner !== other && current.alive.includes(owner) && previous.alive.includes(other)
          })
          check(key < 0, () => ({
            because: `key ${key} moves from ${previous.owners[key]} to ${current.owners[key]}, although both are up`,
            steps: [
              [before, `key ${key} is on ${previous.owners[key]}`],
              [lastCrash()?.at, `${lastCrash()?.at.node} goes down`],
              [at, `key ${key} now maps to ${current.owners[key]}`],
            ],
          }))
        }
        history.push({ placement: current, at })
      })
    },
  ),
  "recovers-after-faults": recoversUnderLoad,
  "reads-return-database-values": always(
    "A read returns the database's value of its key, whether it hits or misses.",
    ({ on, check }) =>
      on(successes(Site, "read"), ({ call: { key }, response: { value } }, { node }) =>
        check(
          value === databaseValue(key),
          () => `${node} reads ${value} for key ${key}, but the database has ${databaseValue(key)}`,
        ),
      ),
  ),
  "misses-fill-the-cache": always(
    "Before the first fault, a miss fills the cache, so that reads of that key hit for 10 s.",
    ({ on, check }) => {
      const missed = new Map<number, EventOrigin>()
      const missedBefore = new Map<string, EventOrigin | undefined>()
      const lastFault = latest(on, faults)
      on(calls(Site, "read"), ({ id, call: { key } }) => void missedBefore.set(id, missed.get(key)))
      on(successes(Site, "read"), ({ id, call: { key }, response: { hit } }, at) => {
        const miss = missedBefore.get(id)
        if (lastFault() === undefined && miss !== undefined && at.time - miss.time <= 10_000)
          check(
            hit,
            () =>
              `${at.node} misses key ${key}, which was read from the database ${Math.round(at.time - miss.time)} ms before`,
            miss,
          )
        if (!hit) missed.set(key, at)
      })
    },
  ),
  // Only calls before the first fault count, because a cold cache overloads the database long after it. See
  // `recovers-after-faults`.
  available: available("Before the first fault, every call succeeds.", Site),
}
