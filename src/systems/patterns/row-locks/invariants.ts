/** The invariants of the `row-locks` system: counters are exact and durable, and every transaction ends. */
import {
  always,
  available,
  calls,
  type EventOrigin,
  eventually,
  facts,
  leadsTo,
  merge,
  returns,
  successes,
} from "#simulator/kit"
import { Aborted, Blocked, Calls, Counted, countersOf, Granted, Recovered } from "./row-locks.ts"

const restarts = facts(Recovered)
/** Emits each commit when it happens, and again when the store recovers it. */
const commits = merge(
  restarts.flatMap((fact) => fact.commits),
  facts(Counted),
)

/** The maximum number of blocked transactions in a report. */
const maxSteps = 6

export const invariants = {
  "counts-add-up": always("A counter equals the sum of its increments on disk, each counted once.", (watch) => {
    const { on, check } = watch
    const increments = new Map<string, number>()
    const actions = new Map<string, EventOrigin>()
    on(restarts, () => {
      increments.clear()
      actions.clear()
    })
    on(commits, ({ id, sums }, at) => {
      const before = actions.get(id)
      actions.set(id, at)
      if (before !== undefined) {
        check(false, () => ({
          because: `${id} is counted twice`,
          required: "one increment",
          seen: "two",
          steps: [
            [before, `${id} is counted`],
            [at, "it is counted again"],
          ],
        }))
        return
      }
      for (const [counter, sum] of Object.entries(sums)) {
        const count = (increments.get(counter) ?? 0) + 1
        increments.set(counter, count)
        if (count === 1 && sum === 1) continue
        check(sum === count, () => ({
          because: `${counter} was incremented ${count} times, but its value is ${sum}`,
          required: String(count),
          seen: String(sum),
          steps: [[at, `${id} is counted, and makes ${counter} ${sum}`]],
        }))
      }
    })
  }),
  "acknowledged-actions-are-counted": always(
    "An acknowledged action is counted, and stays counted after a restart.",
    ({ on, check, parameters: { counters = 0 } }) => {
      /** The counters that each action has incremented. */
      const counted = new Map<string, readonly string[]>()
      const acknowledged = new Map<string, EventOrigin>()
      const isCounted = (id: string, at: EventOrigin, ack: EventOrigin | undefined): void =>
        check(counted.has(id), () => ({
          because: `${id} was acknowledged, and the store has not counted it`,
          required: "one increment of each of its counters",
          seen: "nothing",
          steps: [
            [ack, `${ack?.node} gets an ack for ${id}`],
            [at, `${at.node} does not have it on its disk`],
          ],
        }))
      on(restarts, () => counted.clear())
      on(commits, ({ id, sums }) => void counted.set(id, Object.keys(sums)))
      // This handler is registered last, so it runs after the recovered commits have been counted.
      on(restarts, (_, at) => {
        for (const [id, ack] of acknowledged) isCounted(id, at, ack)
      })
      on(successes(Calls, "act"), ({ id, call: { users }, response: answer }, at) => {
        check(answer === users, () => `${at.node} sent ${users} actions (${id}), but the response counts ${answer}`)
        for (let nth = 0; nth < users; nth++) {
          const action = `${id}.${nth + 1}`
          acknowledged.set(action, at)
          isCounted(action, at, undefined)
          const required = countersOf(nth, action, counters).toSorted().join(", ")
          const seen = counted.get(action)?.toSorted().join(", ")
          check(seen === required, () => `${action} should increment ${required}, but increments ${seen || "nothing"}`)
        }
      })
    },
  ),
  "transactions-end": eventually(
    "After faults stop, no transaction still waits for a lock.",
    facts(Blocked),
    ({ on }) => {
      const waiting = new Map<string, { readonly row: string; readonly holder: string; readonly at: EventOrigin }>()
      on(restarts, () => waiting.clear())
      on(facts(Blocked), ({ id, row, holder }, at) => void waiting.set(id, { row, holder, at }))
      on(facts(Granted, Aborted), ({ id }) => void waiting.delete(id))
      return () => {
        const steps = Array.from(
          waiting,
          ([id, { row, holder, at }]) => [at, `${id} waits for ${row}, which ${holder} holds`] as const,
        )
        const [first] = steps
        return (
          first && {
            because: first[1],
            required: "a transaction that does not wait",
            seen: `${steps.length} that wait for each other`,
            steps: steps.slice(0, maxSteps),
          }
        )
      }
    },
  ),
  "calls-return": leadsTo(
    "After faults stop, every call returns.",
    calls(Calls).map(({ id }) => id),
    returns(Calls).map(({ id }) => id),
  ),
  available: available("Without faults, every call gets a response.", Calls, { recovery: "500 millis" }),
}
