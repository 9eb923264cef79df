/**
 * The reference models of the invariants. `Tables` keeps normalized tables and computes each row of a view by a join, so it shares
 * no logic with the projection that it checks.
 */
import { type Event, isPayment, payerOf, productOf } from "../algorithm/payments.ts"
import type { Changes, Row } from "../algorithm/summaries.ts"

/** The amount of an item that was bought in euros, in cents. It is negative for its removal, and 0 for any other event. */
export const centsOf = ({ body }: Event): number => {
  if (body._tag === "voided" && body.currency === "EUR") return -body.amount
  if (body._tag !== "added") return 0
  if (body.version === 1) return body.amount * 100
  return body.currency === "EUR" ? body.amount : 0
}

interface Payment {
  /** The amount of each item, in cents. */
  readonly amounts: Map<string, number>
  /** The sum of the amounts. */
  cents: number
  readonly receipt: number
  settled: boolean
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
    if (body._tag === "voided" && !this.payments.get(stream)?.amounts.has(body.item)) return {}
    const payment: Payment = this.payments.get(stream) ?? {
      amounts: new Map(),
      cents: 0,
      receipt: position,
      settled: false,
      at,
    }
    this.payments.set(stream, payment)
    payment.at = at
    if (body._tag === "added" || body._tag === "voided") payment.cents -= payment.amounts.get(body.item) ?? 0
    if (body._tag === "voided") payment.amounts.delete(body.item)
    if (body._tag === "added") {
      payment.amounts.set(body.item, centsOf(event))
      payment.cents += centsOf(event)
    }
    if (body._tag === "settled") payment.settled = true
    if ("name" in body && body.name !== undefined) payment.name = body.name
    return this.rows(body._tag === "addressed" ? [stream] : [stream, payerOf(stream)])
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
      const spent = theirs.reduce((sum, each) => sum + (each.settled ? each.cents : 0), 0)
      const items = theirs.reduce((sum, { amounts }) => sum + amounts.size, 0)
      return { _tag: "user", name: this.users.get(key) ?? key, items, spent }
    }
    const { settled, at, receipt } = payment
    const user = payerOf(key)
    const name = payment.name ?? this.users.get(user) ?? user
    const items = payment.amounts.size
    return {
      _tag: "payment",
      user,
      name,
      items,
      cents: payment.cents,
      settled,
      at,
      receipt,
    }
  }
}

interface Item {
  readonly item: string
  readonly payment: string
  readonly product: string
}

/** Items whose product was withdrawn. The catalogue has its own code for this, which the invariants must not trust. */
export class DanglingItems {
  readonly #withdrawn = new Set<string>()
  readonly #all = new Set<Item>()
  readonly #byId = new Map<string, readonly Item[]>()
  items: readonly Item[] = []

  apply({ stream, body }: Event): void {
    if (body._tag === "withdrawn" && !this.#withdrawn.has(stream)) {
      this.#withdrawn.add(stream)
      this.items = [...this.#all].filter(({ product }) => this.#withdrawn.has(product))
    }
    if (body._tag === "voided") {
      for (const item of this.#byId.get(body.item) ?? []) this.#all.delete(item)
      this.items = this.items.filter(({ item }) => item !== body.item)
    }
    if (body._tag === "added") {
      const item = { item: body.item, payment: stream, product: productOf(body.product) }
      this.#all.add(item)
      this.#byId.set(body.item, [...(this.#byId.get(body.item) ?? []), item])
      if (this.#withdrawn.has(item.product)) this.items = [...this.items, item]
    }
  }
}
