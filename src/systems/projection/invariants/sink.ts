/** The invariants of the analytical store, which is the sink of change data capture. */
import {
  always,
  calls,
  type EventOrigin,
  type Explanation,
  eventually,
  facts,
  successes,
  type Watch,
  wipes,
} from "#simulator/kit"
import { Captured, EventAppended, Reloaded, restarts, withReplays } from "../algorithm/facts.ts"
import { Calls } from "../algorithm/messages.ts"
import { type Event, isPayment, payerOf } from "../algorithm/payments.ts"
import { centsOf } from "./model.ts"
import { observeLog } from "./observed-log.ts"

export const sinkIsAPrefix = always(
  "The analytical store holds a prefix of the event log, in order, and its reports match those events. It loses rows only with its disk.",
  ({ on, check }) => {
    const { log, sink, fewestRows } = observeStores(on)

    // 1. Row n is event n of the log, with the amount and the payer of that event.
    on(withReplays(Captured), ({ sale }, at) => {
      const [row, previous] = [++sink.rows, sink.lastRow ?? at]
      sink.lastRow = at
      const logged = log[row - 1]
      const isInOrder = sale.position === row && logged?.event.stream === sale.stream
      check(isInOrder, () => explainOrder(log, row, sale.position, at), previous)
      if (logged === undefined) return
      check(
        sale.cents === logged.cents && sale.user === logged.user,
        () => `row ${row} of the analytical store has ${formatSale(sale)}, but its event has ${formatSale(logged)}`,
      )
    })

    on(successes(Calls, "report"), ({ id, response: { rows, sums } }, { node }) => {
      // 2. A report covers the rows that were stored when it was requested, and no more than the log has.
      const least = fewestRows.get(id) ?? 0
      fewestRows.delete(id)
      check(
        rows >= least && rows <= log.length,
        () =>
          `${node} gets a report on ${rows} rows, but the analytical store had ${least} and the log has ${log.length}`,
      )

      // 3. Its sums are those of the events that it covers.
      const revenues = log[rows - 1]?.revenues ?? {}
      for (const user of Object.keys({ ...revenues, ...sums })) {
        const [required, seen] = [revenues[user] ?? 0, sums[user] ?? 0]
        check(seen === required, () => `a report has ${seen} cents for ${user}, but the log gives ${required}`)
      }
    })

    // 4. The rules above start again from the rows that a restart has recovered, so those must be all that were stored.
    const stored = new Map<string, number>()
    on(facts(Captured), (_, { node }) => void stored.set(node, sink.rows))
    on(wipes, (_, { node }) => void stored.delete(node))
    on(facts(Reloaded), ({ restored }, { node }) => {
      const rows = stored.get(node)
      if (rows !== undefined && restored.length < rows)
        check(false, () => `${node} recovers ${restored.length} of its ${rows} rows`)
    })
  },
)

export const sinkCatchesUp = eventually(
  "After faults stop, the analytical store has a row for every event in the log.",
  withReplays(Captured),
  ({ on, parameters: { sink = 0 } }) => {
    const log = observeLog(on)
    const stored = new Set<number>()
    on(restarts, (part) => {
      if (part === "sink") stored.clear()
    })
    on(withReplays(Captured), ({ sale }) => void stored.add(sale.position))
    return () => {
      if (sink === 0 || stored.size >= log.head) return undefined
      let missing = 1
      while (stored.has(missing)) missing++
      return { because: `the analytical store never copies event ${missing}`, steps: [log.stepOf(missing)] }
    }
  },
)

// Observations

/** An event of the log. `user` is "" unless the event belongs to a payment. */
interface Logged {
  readonly event: Event
  readonly user: string
  readonly cents: number
  /** The revenue from each user after this event, in cents. */
  readonly revenues: Readonly<Record<string, number>>
  readonly at: EventOrigin
}

const observeStores = (on: Watch["on"]) => {
  const log: Logged[] = []
  const sink: { rows: number; lastRow?: EventOrigin } = { rows: 0 }
  /** For each running report, the fewest rows that the analytical store has had since the call. */
  const fewestRows = new Map<string, number>()
  on(restarts, (part) => {
    if (part === "store") log.length = 0
    if (part !== "sink") return
    sink.rows = 0
    for (const id of fewestRows.keys()) fewestRows.set(id, 0)
  })
  on(withReplays(EventAppended), ({ event }, at) => {
    const [user, cents] = [isPayment(event.stream) ? payerOf(event.stream) : "", centsOf(event)]
    const revenues = { ...log.at(-1)?.revenues }
    if (user !== "") revenues[user] = (revenues[user] ?? 0) + cents
    log.push({ event, user, cents, revenues, at })
  })
  on(calls(Calls, "report"), ({ id }) => void fewestRows.set(id, sink.rows))
  return { log, sink, fewestRows }
}

// Explanations

const formatSale = ({ cents, user }: Pick<Logged, "cents" | "user">): string => `${cents} cents of ${user || "no user"}`

const explainOrder = (log: readonly Logged[], row: number, position: number, at: EventOrigin): Explanation => {
  const stamp = ({ event }: Logged) => `event ${event.position}, with the timestamp ${event.at}`
  const [previous, commits] = [log[row - 2], [log[row - 1], log[position - 1]].filter((each) => each !== undefined)]
  const after = previous === undefined || previous.event.body._tag === "skipped" ? "" : `after ${stamp(previous)}, `
  if (position === row)
    return { because: `${at.node} must match the log, but its event ${row} is not the log's event ${row}` }
  return {
    because: `${at.node} must copy events in commit order, but copies event ${position} where event ${row} belongs`,
    steps: [
      ...commits.map((each) => [each.at, `the log gets ${stamp(each)}`] as const),
      [at, `${after}${at.node} copies event ${position} and not event ${row}`],
    ],
  }
}
