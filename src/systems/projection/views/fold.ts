/**
 * The fold of a view: from its rows and the next event to the rows that change. It is pure as long as its design lets it look
 * at nothing else, so that it gives the same view whenever it is run.
 */
import type { ProjectionDesign } from "../design.ts"
import { type Added, type Event, isPayment, payerOf, upcast } from "../events.ts"
import type { Changes, Row } from "./row.ts"

type Rows = ReadonlyMap<string, Row>
type Payment = Extract<Row, { readonly _tag: "payment" }>
type User = Extract<Row, { readonly _tag: "user" }>

/** What a fold knows besides the view and the event: the time or a random number, where its design has it look. */
export interface Sight {
  readonly design: ProjectionDesign
  readonly seen: number
}

const userIn = (rows: Rows, user: string): User =>
  (rows.get(user) as User | undefined) ?? { _tag: "user", name: user, items: 0, spent: 0 }

const paymentIn = (rows: Rows, payment: string, receipt: number): Payment => {
  const user = payerOf(payment)
  const fresh = { user, name: userIn(rows, user).name, items: 0, gone: 0, cents: 0, settled: false, at: 0, receipt }
  return (rows.get(payment) as Payment | undefined) ?? { _tag: "payment", ...fresh }
}

const added = (rows: Rows, event: Event, body: Added, { design, seen }: Sight): Changes => {
  const payment = paymentIn(rows, event.stream, design.fold === "random" ? seen : event.position)
  const user = userIn(rows, payment.user)
  return {
    [event.stream]: {
      ...payment,
      name: body.name ?? payment.name,
      items: payment.items + 1,
      cents: payment.cents + body.amount,
      at: design.fold === "clock" ? seen : event.at,
    },
    [payment.user]: { ...user, items: user.items + 1 },
  }
}

/** The summaries of a user, under another name. */
const renamed = (rows: Rows, user: string, name: string, { design }: Sight): Changes => {
  const changes: Record<string, Row> = { [user]: { ...userIn(rows, user), name } }
  // By hand, each payment is told by itself.
  if (design.names === "by-hand") return changes
  for (const [key, row] of rows) if (row._tag === "payment" && row.user === user) changes[key] = { ...row, name }
  return changes
}

/** The rows that an event changes; nothing where it cannot be folded. */
export const fold = (rows: Rows, event: Event, sight: Sight): Changes | undefined => {
  const { design, seen } = sight
  const { stream } = event
  const body = design.upcast === "upcaster" ? upcast(event.body) : event.body
  const at = design.fold === "clock" ? seen : event.at
  if (body._tag === "named") return renamed(rows, stream, body.name, sight)
  if (!isPayment(stream)) return {}
  const payment = paymentIn(rows, stream, event.position)
  switch (body._tag) {
    case "added": {
      // There is a rate for euros, which an event of the first version does not even mention.
      if (body.currency === "EUR" || body.version === 1) return added(rows, event, body, sight)
      if (design.poison === "park") return { [`parked/${event.position}`]: { _tag: "parked", why: body.currency } }
      return design.poison === "skip" ? {} : undefined
    }
    case "settled": {
      const user = userIn(rows, payment.user)
      return {
        [stream]: { ...payment, settled: true, at },
        [payment.user]: { ...user, spent: user.spent + payment.cents },
      }
    }
    case "struck":
      return { [stream]: { ...payment, gone: payment.gone + 1, at } }
    case "addressed":
      return { [stream]: { ...payment, name: body.name, at } }
    default:
      return {}
  }
}
