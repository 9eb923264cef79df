/**
 * The reference models of the invariants. `Tables` keeps normalized tables and computes each row of a view by a join, so it shares
 * no logic with the projection that it checks.
 */
import { type Event, isPayment, payerOf, productOf } from "../payments.ts"
import type { Changes, Row } from "../summaries.ts"

/** The amount of an item that was bought in euros, in cents. It is 0 for any other event. */
export const centsOf = ({ body }: Event): number => {
  if (body._tag !== "added") return 0
  return body.version === 1 ? body.amount * 100 : body.currency === "EUR" ? body.amount : 0
}

interface Payment {
  /** The amount of each item, in cents. */
  readonly amounts: number[]
  readonly receipt: number
  gone: number
  /** The amount at settlement, in cents. */
  paid: number | undefined
  at: number
  /** The payer's name, if an event copied it (`names=by-hand`). */
  name?: string
}

/** A board copies this class, so it has no `#private` fields. */
export class Tables {
  private readonly users = new Map<string, string>()
  private readonly payments = new Map<string, Payment>()
  private readonly parked = new Map<string, string>()

  /** Applies the next event, and returns the rows of the view that it affects. */
  apply(event: Event): Changes {
    const { position, stream, at, body } = event
    if (body._tag === "named") {
      this.users.set(stream, body.name)
      const theirs = [...this.payments.keys()].filter((payment) => payerOf(payment) === stream)
      return this.rows([stream, ...theirs.filter((payment) => this.payments.get(payment)?.name === undefined)])
    }
    if (!isPayment(stream)) return {}
    if (body._tag === "added" && body.version === 2 && body.currency !== "EUR") {
      this.parked.set(`parked/${position}`, body.currency)
      return this.rows([`parked/${position}`])
    }
    const payment = this.payments.get(stream) ?? { amounts: [], receipt: position, gone: 0, paid: undefined, at }
    this.payments.set(stream, payment)
    payment.at = at
    if (body._tag === "added") payment.amounts.push(centsOf(event))
    if (body._tag === "settled") payment.paid = (payment.paid ?? 0) + costOf(payment)
    if (body._tag === "voided") payment.gone++
    if ("name" in body && body.name !== undefined) payment.name = body.name
    return this.rows(body._tag === "added" || body._tag === "settled" ? [stream, payerOf(stream)] : [stream])
  }

  private rows(keys: readonly string[]): Changes {
    return Object.fromEntries(keys.map((key) => [key, this.row(key)]))
  }

  /** A row of the view, joined from the tables. */
  row(key: string): Row {
    const why = this.parked.get(key)
    if (why !== undefined) return { _tag: "parked", why }
    const payment = this.payments.get(key)
    if (payment === undefined) {
      const theirs = [...this.payments].filter(([id]) => payerOf(id) === key).map(([, each]) => each)
      const spent = theirs.reduce((sum, { paid = 0 }) => sum + paid, 0)
      const items = theirs.reduce((sum, { amounts }) => sum + amounts.length, 0)
      return { _tag: "user", name: this.users.get(key) ?? key, items, spent }
    }
    const { gone, paid, at, receipt } = payment
    const user = payerOf(key)
    const name = payment.name ?? this.users.get(user) ?? user
    const items = payment.amounts.length
    return {
      _tag: "payment",
      user,
      name,
      items,
      gone,
      cents: costOf(payment),
      settled: paid !== undefined,
      at,
      receipt,
    }
  }
}

/** Items whose product was withdrawn. The catalogue has its own code for this, which the invariants must not trust. */
export class DanglingItems {
  readonly #withdrawn = new Set<string>()
  #items: readonly { readonly item: string; readonly payment: string; readonly product: string }[] = []
  items = this.#items

  apply({ stream, body }: Event): void {
    if (body._tag === "withdrawn") this.#withdrawn.add(stream)
    if (body._tag === "voided") this.#items = this.#items.filter(({ item }) => item !== body.item)
    if (body._tag === "added") {
      this.#items = [...this.#items, { item: body.item, payment: stream, product: productOf(body.product) }]
    }
    this.items = this.#items.filter(({ product }) => this.#withdrawn.has(product))
  }
}

const costOf = ({ amounts }: Payment): number => amounts.reduce((sum, cents) => sum + cents, 0)
