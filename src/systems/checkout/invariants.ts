/** Row and event of an order agree, nothing is shipped unpaid, each order ends, and nobody pays twice. */
import { type At, always, appended, calls, eventually, facts } from "#kit"
import { Moved, Taken } from "#systems/queue"
import { Customer, GaveUp, type Kind, rows, Steps } from "./protocol.ts"

const steps = appended(Steps)
/** Orders whose event the queue has had. */
const events = facts(Taken).map(({ op }) => op)

/** Why an order has not come to an end; nothing if it has: all of it was done, or all that was done was undone. */
const unsettled = (done: ReadonlySet<Kind>): string | undefined => {
  if (done.has("ship"))
    return done.has("charge") && done.has("notify")
      ? undefined
      : "is shipped, but its payment or notification is missing"
  if (done.has("charge") && !done.has("refund")) return "is paid for, but neither shipped nor refunded"
  if (done.has("reserve") && !done.has("release")) return "still reserves an item that is never shipped"
  return undefined
}

export const orders = {
  "no-event-without-row": always(
    "The queue never has an event for an order that is not in the shop's database.",
    ({ on, check }) => {
      const written = new Set<string>()
      on(rows, (id) => void written.add(id))
      on(events, (op, { node }) =>
        check(written.has(op), () => `${node} has the event of ${op}, and the shop has no row of it`),
      )
    },
  ),
  "row-and-event-agree": eventually(
    "After faults stop, the shop has an order's row if and only if the queue has received its event.",
    rows,
    ({ on }) => {
      const written = new Map<string, At>()
      const published = new Map<string, At>()
      const asked = new Map<string, At>()
      on(calls(Customer, "order"), ({ id }, at) => void asked.set(id, at))
      on(rows, (id, at) => void written.set(id, at))
      on(events, (op, at) => void (published.has(op) || published.set(op, at)))
      return () => {
        const [unheard] = [...written].filter(([id]) => !published.has(id))
        if (unheard !== undefined) {
          const [id, since] = unheard
          const [other, heard] = [...published].findLast(([, { time }]) => time > since.time) ?? []
          return {
            because: `the shop has the row of ${id}, and the queue never had its event`,
            steps: [
              [asked.get(id), `${asked.get(id)?.node} places order ${id}`],
              [since, `the shop writes the row of ${id}`],
              [heard, `the queue has the event of ${other}, and never had that of ${id}`],
            ],
          }
        }
        const [unknown] = [...published.keys()].filter((id) => !written.has(id))
        return unknown && `the queue had the event of ${unknown}, and the shop has no row`
      }
    },
  ),
  "never-shipped-unpaid": always(
    "An order is shipped only if it is paid for and in stock.",
    ({ on, check, parameters: { stock = 0 } }) => {
      const done = new Set<string>()
      let reserved = 0
      on(steps, ({ kind, op }) => {
        const has = (other: Kind) => done.has(`${other} ${op}`)
        done.add(`${kind} ${op}`)
        if (kind === "reserve") reserved++
        if (kind === "release") reserved--
        if (reserved > stock) check(false, () => `${reserved} items are reserved, but only ${stock} are in stock`)
        if (kind === "ship") {
          check(has("charge"), () => `${op} is shipped, but not paid for`)
          check(!has("refund"), () => `${op} is shipped after it was refunded`)
        }
        if (kind === "refund" && has("ship")) check(false, () => `${op} is refunded after it was shipped`)
      })
    },
  ),
  "orders-settle": eventually(
    "After faults stop, each order is complete or fully undone, unless it was dead-lettered or dropped.",
    facts(Moved).filter(({ to }) => to === "done"),
    ({ on }) => {
      const done = new Map<string, Set<Kind>>()
      /** What has become of the message of each order. */
      const ends = new Map<string, string>()
      on(steps, ({ kind, op }) => void done.set(op, (done.get(op) ?? new Set()).add(kind)))
      on(events, (op) => void ends.set(op, ends.get(op) ?? "open"))
      on(facts(Moved), ({ id, to }) => {
        if ((to === "done" && ends.get(id) === "open") || to === "dead" || to === "dropped") ends.set(id, to)
      })
      return () => {
        for (const [op, end] of ends) {
          if (end === "open") return `${op} was ordered, and is not done`
          const why = end === "done" ? unsettled(done.get(op) ?? new Set()) : undefined
          if (why !== undefined) return `${op} ${why}`
        }
        return undefined
      }
    },
  ),
  "charged-at-most-once": always(
    "A customer is never charged twice for one payment, or charged for a payment reported as failed.",
    ({ on, check }) => {
      const payments = new Map<string, At>()
      const failures = new Map<string, At>()
      const asked = new Map<string, At>()
      on(calls(Customer, "pay"), ({ id }, at) => void asked.set(id, at))
      const told = (op: string, charged: At | undefined, at: At, what: string) => () => ({
        because: `the card was charged for ${op}, and ${what}`,
        reason: what,
        steps: [
          [asked.get(op), `${asked.get(op)?.node} pays for ${op}`] as const,
          [charged, `the card is charged for ${op}`] as const,
          [at, what] as const,
        ],
      })
      on(steps, ({ kind, op }, at) => {
        if (kind !== "pay") return
        const before = payments.get(op)
        check(before === undefined, told(op, before, at, "it is charged again"))
        payments.set(op, before ?? at)
        const failure = failures.get(op)
        if (failure !== undefined) check(false, told(op, at, failure, "the client has reported the payment as failed"))
      })
      on(facts(GaveUp), ({ op }, at) => {
        const charged = payments.get(op)
        failures.set(op, at)
        if (charged !== undefined) check(false, told(op, charged, at, "the client reports the payment as failed"))
      })
    },
  ),
}
