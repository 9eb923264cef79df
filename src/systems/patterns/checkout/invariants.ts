/**
 * The invariants of checkout: row and event agree, nothing ships unpaid, each order ends, no customer pays twice, and
 * statements are correct.
 */
import {
  always,
  appended,
  available,
  calls,
  type EventOrigin,
  eventually,
  facts,
  merge,
  returns,
  successes,
  timeSinceFault,
} from "#simulator/kit"
import { Enqueued, faultGracePeriod, StateChanged } from "#systems/queue"
import { CustomerApi, leaseDuration, PaymentAbandoned, rows, type StepKind, Steps } from "./messages.ts"

const steps = appended(Steps)
/** The orders whose event the queue has accepted. */
const events = facts(Enqueued).map(({ op }) => op)

/** Why an order is unfinished, or undefined if all its steps are either completed or compensated. */
const unsettled = (done: ReadonlySet<StepKind>): string | undefined => {
  if (done.has("ship"))
    return done.has("charge") && done.has("notify")
      ? undefined
      : "is shipped, but its payment or notification is missing"
  if (done.has("charge") && !done.has("refund")) return "is paid for, but neither shipped nor refunded"
  if (done.has("reserve") && !done.has("release")) return "still reserves an item that is never shipped"
  return undefined
}

/** The sequential model: the steps of an order, by the step that is declined. */
const sagas: Readonly<Record<"" | "charge" | "ship", readonly StepKind[]>> = {
  "": ["reserve", "charge", "ship", "notify"],
  charge: ["reserve", "release"],
  ship: ["reserve", "charge", "refund", "release"],
}
const outOfStock: readonly StepKind[] = ["decline"]

const statementsAreAccurate = always(
  "A statement lists every acknowledged payment and every step of earlier statements, and only the requested steps, once each and in order.",
  ({ on, check }) => {
    const expected = new Map<string, readonly StepKind[]>()
    /**
     * `known` has the order steps that a client has seen completed. `required` has their number at the start of each
     * `statement` call.
     */
    const known = new Map<string, EventOrigin>()
    const required = new Map<string, number>()
    on(calls(CustomerApi), ({ id, call }) => {
      if (call._tag === "statement") required.set(id, known.size)
      else expected.set(id, call._tag === "pay" ? ["pay"] : sagas[call.declines])
    })
    on(successes(CustomerApi, "pay"), ({ id }, at) => void known.set(`pay ${id}`, known.get(`pay ${id}`) ?? at))
    on(successes(CustomerApi, "statement"), ({ id, response }, at) => {
      const listed = new Map<string, StepKind[]>()
      for (const { kind, op } of response) listed.set(op, [...(listed.get(op) ?? []), kind])
      for (const [op, kinds] of listed) {
        const model =
          kinds[0] === "decline" && expected.get(op)?.[0] === "reserve" ? outOfStock : (expected.get(op) ?? [])
        if (kinds.every((kind, nth) => kind === model[nth])) continue
        check(false, () => ({
          because: `the statement of ${at.node} lists ${kinds.join(", ")} for ${op}, but its steps are ${model.join(", ") || "none"}`,
          reason: "wrong steps",
        }))
      }
      const names = new Set(response.map(({ kind, op }) => `${kind} ${op}`))
      const [missing, since] = [...known].slice(0, required.get(id)).find(([name]) => !names.has(name)) ?? []
      check(missing === undefined, () => ({
        because: `the statement of ${at.node} lacks "${missing}"`,
        reason: "missing step",
        steps: [
          [since, `${since?.node} learns that "${missing}" is done`],
          [at, `${at.node} receives a statement without it`],
        ],
      }))
      for (const name of names) known.set(name, known.get(name) ?? at)
    })
  },
)

export const invariants = {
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
      const written = new Map<string, EventOrigin>()
      const published = new Map<string, EventOrigin>()
      const calledAt = new Map<string, EventOrigin>()
      on(calls(CustomerApi, "order"), ({ id }, at) => void calledAt.set(id, at))
      on(rows, (id, at) => void written.set(id, at))
      on(events, (op, at) => void (published.has(op) || published.set(op, at)))
      return () => {
        const [unpublished] = [...written].filter(([id]) => !published.has(id))
        if (unpublished !== undefined) {
          const [id, since] = unpublished
          const [other, publishedAt] = [...published].findLast(([, { time }]) => time > since.time) ?? []
          return {
            because: `the shop has the row of ${id}, and the queue never had its event`,
            steps: [
              [calledAt.get(id), `${calledAt.get(id)?.node} places order ${id}`],
              [since, `the shop writes the row of ${id}`],
              [publishedAt, `the queue has the event of ${other}, and never had that of ${id}`],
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
        const has = (other: StepKind) => done.has(`${other} ${op}`)
        done.add(`${kind} ${op}`)
        if (kind === "reserve") reserved++
        if (kind === "release") reserved--
        if (reserved > stock) check(false, () => `${reserved} items are reserved, but only ${stock} are in stock`)
        if (kind === "ship") {
          check(has("charge"), () => `${op} is shipped, but not paid for`)
          check(!has("refund"), () => `${op} is shipped after it was refunded`)
          check(has("reserve") && !has("release"), () => `${op} is shipped, but no item is reserved for it`)
        }
        if (kind === "refund" && has("ship")) check(false, () => `${op} is refunded after it was shipped`)
      })
    },
  ),
  "orders-settle": eventually(
    "After faults stop, each order is complete, or fully undone because a step was declined, unless a fault dead-lettered it.",
    merge(
      successes(CustomerApi, "order"),
      facts(StateChanged).filter(({ to }) => to === "done"),
    ),
    (watch) => {
      const { on, parameters } = watch
      const { stock = 0 } = parameters
      const timeWithoutFaults = timeSinceFault(watch)
      const done = new Map<string, Set<StepKind>>()
      /** The state of each order's message. */
      const messageStates = new Map<string, string>()
      const models = new Map<string, readonly StepKind[]>()
      let reserved = 0
      on(calls(CustomerApi, "order"), ({ id, call }) => void models.set(id, sagas[call.declines]))
      on(steps, ({ kind, op }) => {
        done.set(op, (done.get(op) ?? new Set()).add(kind))
        if (kind === "reserve") reserved++
        if (kind === "release") reserved--
        if (kind === "decline" && reserved >= stock) models.set(op, outOfStock)
      })
      const open = (op: string) => void messageStates.set(op, messageStates.get(op) ?? "open")
      on(events, open)
      on(successes(CustomerApi, "order"), ({ id }) => open(id))
      on(facts(StateChanged), ({ id, to }) => {
        const isExcused = to === "dead" && timeWithoutFaults() < leaseDuration + faultGracePeriod
        if (messageStates.get(id) === "open" && (to === "done" || isExcused)) messageStates.set(id, to)
      })
      const differs = (op: string, kinds: ReadonlySet<StepKind>): string | undefined => {
        const model = models.get(op) ?? []
        if (kinds.size === model.length && model.every((kind) => kinds.has(kind))) return undefined
        return `has ended with the steps [${[...kinds].join(", ")}] instead of [${model.join(", ")}]`
      }
      return () => {
        for (const [op, end] of messageStates) {
          if (end === "open") return `${op} was ordered, and is not done`
          const kinds = done.get(op) ?? new Set()
          const why = end === "done" ? (unsettled(kinds) ?? differs(op, kinds)) : undefined
          if (why !== undefined) return `${op} ${why}`
        }
        return undefined
      }
    },
  ),
  "charged-at-most-once": always(
    "A customer is never charged twice for one payment or order, or charged for a payment reported as failed.",
    ({ on, check }) => {
      const payments = new Map<string, EventOrigin>()
      const failures = new Map<string, EventOrigin>()
      const calledAt = new Map<string, EventOrigin>()
      on(calls(CustomerApi, "pay", "order"), ({ id }, at) => void calledAt.set(id, at))
      const violation = (op: string, charged: EventOrigin | undefined, at: EventOrigin, what: string) => () => ({
        because: `the card was charged for ${op}, and ${what}`,
        reason: what,
        steps: [
          [calledAt.get(op), `${calledAt.get(op)?.node} pays for ${op}`] as const,
          [charged, `the card is charged for ${op}`] as const,
          [at, what] as const,
        ],
      })
      on(steps, ({ kind, op }, at) => {
        if (kind !== "pay" && kind !== "charge") return
        const before = payments.get(op)
        check(before === undefined, violation(op, before, at, "it is charged again"))
        payments.set(op, before ?? at)
        const failure = failures.get(op)
        if (failure !== undefined)
          check(false, violation(op, at, failure, "the client has reported the payment as failed"))
      })
      const rejected = returns(CustomerApi, "pay").map(({ id, outcome }) =>
        outcome._tag === "refused" ? { op: id } : undefined,
      )
      on(merge(facts(PaymentAbandoned), rejected), ({ op }, at) => {
        const charged = payments.get(op)
        failures.set(op, at)
        if (charged !== undefined) check(false, violation(op, charged, at, "the client reports the payment as failed"))
      })
    },
  ),
  "statements-are-accurate": statementsAreAccurate,
  available: available("Without faults, every order, payment and statement succeeds.", CustomerApi),
}
