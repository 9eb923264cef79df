/**
 * The invariants of checkout: row and event agree, nothing ships unpaid, each order ends, no customer pays twice, and
 * statements are correct.
 */
import {
  type At,
  always,
  answers,
  appended,
  available,
  calls,
  eventually,
  facts,
  merge,
  returns,
  undisturbed,
} from "#kit"
import { aftermath, Moved, Taken } from "#systems/queue"
import { lease } from "./design.ts"
import { Customer, GaveUp, type Kind, rows, Steps } from "./protocol.ts"

const steps = appended(Steps)
/** The orders whose event the queue has accepted. */
const events = facts(Taken).map(({ op }) => op)

/** Why an order is unfinished, or undefined if all its steps are either completed or compensated. */
const unsettled = (done: ReadonlySet<Kind>): string | undefined => {
  if (done.has("ship"))
    return done.has("charge") && done.has("notify")
      ? undefined
      : "is shipped, but its payment or notification is missing"
  if (done.has("charge") && !done.has("refund")) return "is paid for, but neither shipped nor refunded"
  if (done.has("reserve") && !done.has("release")) return "still reserves an item that is never shipped"
  return undefined
}

/** The sequential model: the steps of an order, by the step that is declined. */
const sagas: Readonly<Record<"" | "charge" | "ship", readonly Kind[]>> = {
  "": ["reserve", "charge", "ship", "notify"],
  charge: ["reserve", "release"],
  ship: ["reserve", "charge", "refund", "release"],
}
const outOfStock: readonly Kind[] = ["decline"]

const statements = always(
  "A statement lists every acknowledged payment and every step of earlier statements, and only the requested steps, once each and in order.",
  ({ on, check }) => {
    const expected = new Map<string, readonly Kind[]>()
    /** Steps that a client knows to be done, and how many of them were known when each statement was requested. */
    const known = new Map<string, At>()
    const required = new Map<string, number>()
    on(calls(Customer), ({ id, call }) => {
      if (call._tag === "statement") required.set(id, known.size)
      else expected.set(id, call._tag === "pay" ? ["pay"] : sagas[call.declines])
    })
    on(answers(Customer, "pay"), ({ id }, at) => void known.set(`pay ${id}`, known.get(`pay ${id}`) ?? at))
    on(answers(Customer, "statement"), ({ id, answer }, at) => {
      const listed = new Map<string, Kind[]>()
      for (const { kind, op } of answer) listed.set(op, [...(listed.get(op) ?? []), kind])
      for (const [op, kinds] of listed) {
        const model =
          kinds[0] === "decline" && expected.get(op)?.[0] === "reserve" ? outOfStock : (expected.get(op) ?? [])
        if (kinds.every((kind, nth) => kind === model[nth])) continue
        check(false, () => ({
          because: `the statement of ${at.node} lists ${kinds.join(", ")} for ${op}, but its steps are ${model.join(", ") || "none"}`,
          reason: "wrong steps",
        }))
      }
      const names = new Set(answer.map(({ kind, op }) => `${kind} ${op}`))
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
          check(has("reserve") && !has("release"), () => `${op} is shipped, but no item is reserved for it`)
        }
        if (kind === "refund" && has("ship")) check(false, () => `${op} is refunded after it was shipped`)
      })
    },
  ),
  "orders-settle": eventually(
    "After faults stop, each order is complete, or fully undone because a step was declined, unless a fault dead-lettered it.",
    merge(
      answers(Customer, "order"),
      facts(Moved).filter(({ to }) => to === "done"),
    ),
    (watch) => {
      const { on, parameters } = watch
      const { stock = 0 } = parameters
      const faultless = undisturbed(watch)
      const done = new Map<string, Set<Kind>>()
      /** The state of each order's message. */
      const ends = new Map<string, string>()
      const models = new Map<string, readonly Kind[]>()
      let reserved = 0
      on(calls(Customer, "order"), ({ id, call }) => void models.set(id, sagas[call.declines]))
      on(steps, ({ kind, op }) => {
        done.set(op, (done.get(op) ?? new Set()).add(kind))
        if (kind === "reserve") reserved++
        if (kind === "release") reserved--
        if (kind === "decline" && reserved >= stock) models.set(op, outOfStock)
      })
      const open = (op: string) => void ends.set(op, ends.get(op) ?? "open")
      on(events, open)
      on(answers(Customer, "order"), ({ id }) => open(id))
      on(facts(Moved), ({ id, to }) => {
        const isExcused = to === "dead" && faultless() < lease + aftermath
        if (ends.get(id) === "open" && (to === "done" || isExcused)) ends.set(id, to)
      })
      const differs = (op: string, kinds: ReadonlySet<Kind>): string | undefined => {
        const model = models.get(op) ?? []
        if (kinds.size === model.length && model.every((kind) => kinds.has(kind))) return undefined
        return `has ended with the steps [${[...kinds].join(", ")}] instead of [${model.join(", ")}]`
      }
      return () => {
        for (const [op, end] of ends) {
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
      const payments = new Map<string, At>()
      const failures = new Map<string, At>()
      const asked = new Map<string, At>()
      on(calls(Customer, "pay", "order"), ({ id }, at) => void asked.set(id, at))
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
        if (kind !== "pay" && kind !== "charge") return
        const before = payments.get(op)
        check(before === undefined, told(op, before, at, "it is charged again"))
        payments.set(op, before ?? at)
        const failure = failures.get(op)
        if (failure !== undefined) check(false, told(op, at, failure, "the client has reported the payment as failed"))
      })
      const rejected = returns(Customer, "pay").map(({ id, outcome }) =>
        outcome._tag === "refused" ? { op: id } : undefined,
      )
      on(merge(facts(GaveUp), rejected), ({ op }, at) => {
        const charged = payments.get(op)
        failures.set(op, at)
        if (charged !== undefined) check(false, told(op, charged, at, "the client reports the payment as failed"))
      })
    },
  ),
  "statements-are-accurate": statements,
  available: available("Without faults, every order, payment and statement succeeds.", Customer),
}
