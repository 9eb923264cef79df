/**
 * The read model of the example application: denormalized summaries of payments and users, which a page can show
 * without a join.
 */
import * as Schema from "effect/Schema"
import { type Added, type Event, isPayment, Opaque, payerOf, upcast } from "./payments.ts"

export const Row = Schema.Union([
  Schema.TaggedStruct("payment", {
    user: Schema.String,
    /** A copy of the payer's name. */
    name: Schema.String,
    items: Schema.Int,
    cents: Schema.Int,
    settled: Schema.Boolean,
    /** The timestamp of the payment's latest event, in milliseconds. */
    at: Schema.Int,
    /** The receipt number, which is the position of the payment's first event. */
    receipt: Schema.Int,
  }),
  Schema.TaggedStruct("user", { name: Schema.String, items: Schema.Int, spent: Schema.Int }),
  /** A dead letter: an event that could not be applied. */
  Schema.TaggedStruct("parked", { why: Schema.String }),
  Opaque,
])
export type Row = typeof Row.Type

/** Rows by key: those that an event changes, or all rows of a view. */
export const Changes = Schema.Record(Schema.String, Row)
export type Changes = typeof Changes.Type

export type Rows = ReadonlyMap<string, Row>
export type Payment = Extract<Row, { readonly _tag: "payment" }>
type User = Extract<Row, { readonly _tag: "user" }>

/** The result of folding a poison event, which fails on every attempt. */
export class Poison {
  /** The row that makes the failure visible in the view. */
  readonly deadLetter: Changes

  constructor({ position }: Event, why: string) {
    this.deadLetter = { [`parked/${position}`]: { _tag: "parked", why } }
  }
}

export const userIn = (rows: Rows, user: string): User =>
  (rows.get(user) as User | undefined) ?? { _tag: "user", name: user, items: 0, spent: 0 }

const paymentIn = (rows: Rows, { stream, position: receipt }: Event): Payment => {
  const user = payerOf(stream)
  const empty = { user, name: userIn(rows, user).name, items: 0, cents: 0, settled: false, at: 0, receipt }
  return (rows.get(stream) as Payment | undefined) ?? { _tag: "payment", ...empty }
}

/** The event handlers of the read model. They are pure, so replaying the log always gives the same rows. */
export class Summaries {
  /** Returns the rows that an event changes. An old event is first converted to the current schema. */
  fold(rows: Rows, event: Event): Changes | Poison {
    const { stream, at } = event
    const body = upcast(event.body)
    if (body._tag === "named") return this.onNamed(rows, stream, body.name)
    if (!isPayment(stream)) return {}
    const payment = paymentIn(rows, event)
    const user = userIn(rows, payment.user)
    switch (body._tag) {
      case "added":
        return this.onAdded(payment, user, event, body)
      case "settled":
        return {
          [stream]: { ...payment, settled: true, at },
          [payment.user]: { ...user, spent: user.spent + payment.cents },
        }
      case "voided":
        // An item in a foreign currency was parked, and never reached the summary.
        if (body.currency !== "EUR") return {}
        return {
          [stream]: { ...payment, items: payment.items - 1, cents: payment.cents - body.amount, at },
          [payment.user]: { ...user, items: user.items - 1, spent: user.spent - (payment.settled ? body.amount : 0) },
        }
      case "addressed":
        return { [stream]: { ...payment, name: body.name, at } }
      default:
        return {}
    }
  }

  /**
   * Adds an item to the payment and to its payer. There is no exchange rate, so an item in a foreign currency is a
   * poison event.
   */
  onAdded(payment: Payment, user: User, event: Event, body: Added): Changes | Poison {
    if (body.currency !== "EUR") return new Poison(event, body.currency)
    const { name = payment.name, amount } = body
    return {
      [event.stream]: { ...payment, name, items: payment.items + 1, cents: payment.cents + amount, at: event.at },
      [payment.user]: { ...user, items: user.items + 1 },
    }
  }

  /** Updates the user's row, and the copy of the name in each of the user's payments. */
  onNamed(rows: Rows, user: string, name: string): Changes {
    const changes: Record<string, Row> = { [user]: { ...userIn(rows, user), name } }
    for (const [key, row] of rows) if (row._tag === "payment" && row.user === user) changes[key] = { ...row, name }
    return changes
  }
}
