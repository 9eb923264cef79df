/** Folding events into a view gives the same result as a join over the write side's tables, for any history. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type Added,
  type Body,
  type Event,
  paymentOf,
  upcast,
  userOf,
} from "../../../src/systems/projection/algorithm/payments.ts"
import { View } from "../../../src/systems/projection/algorithm/projector.ts"
import { Poison, Summaries } from "../../../src/systems/projection/algorithm/summaries.ts"
import { Tables } from "../../../src/systems/projection/invariants/model.ts"

const amount = fc.integer({ min: 1, max: 50 })
const word = fc.constantFrom("ann", "bob", "eve")

const body: fc.Arbitrary<readonly [stream: string, body: Body]> = fc.oneof(
  fc
    .record({ payment: fc.nat({ max: 4 }), euros: amount, version: fc.constantFrom<1 | 2>(1, 2), odd: fc.boolean() })
    .map(({ payment, euros, version, odd }) => {
      const value = version === 1 ? euros : euros * 100
      const currency = version === 1 ? "" : odd ? "XTS" : "EUR"
      const added = { _tag: "added", version, item: "i", product: 0, amount: value, total: value, currency } as const
      return [paymentOf(payment), added] as const
    }),
  fc.nat({ max: 4 }).map((payment) => [paymentOf(payment), { _tag: "settled", total: 0 }] as const),
  fc
    .nat({ max: 4 })
    .map((payment) => [paymentOf(payment), { _tag: "voided", item: "i", amount: 0, currency: "" }] as const),
  fc.tuple(fc.nat({ max: 2 }), word).map(([user, name]) => [userOf(user), { _tag: "named", name }] as const),
  word.map((label) => ["product/1", { _tag: "labelled", label }] as const),
)

/** Keeps what the write side allows: a settled payment only loses items, and a removal names the latest item of its payment. */
const valid = (all: readonly (readonly [string, Body])[]) => {
  const [items, settled] = [new Map<string, Added[]>(), new Set<string>()]
  return all.flatMap(([stream, each], nth): (readonly [string, Body])[] => {
    if (each._tag === "voided") {
      const added = items.get(stream)?.pop()
      return added ? [[stream, { ...each, item: added.item, amount: added.amount, currency: added.currency }]] : []
    }
    if (settled.has(stream)) return []
    if (each._tag === "settled") settled.add(stream)
    if (each._tag !== "added") return [[stream, each]]
    const added = { ...each, item: `i${nth}` }
    items.set(stream, [...(items.get(stream) ?? []), upcast(added) as Added])
    return [[stream, added]]
  })
}

const log: fc.Arbitrary<readonly Event[]> = fc.array(body, { maxLength: 40 }).map((all) =>
  valid(all).map(([stream, each], nth) => ({
    position: nth + 1,
    stream,
    version: nth + 1,
    request: `r${nth}`,
    at: nth * 7,
    body: each,
  })),
)

const fold = (view: View, event: Event) => {
  const result = new Summaries().fold(view.rows, event)
  const changes = result instanceof Poison ? result.deadLetter : result
  view.update(event.position, changes)
  return changes
}

const folded = (events: readonly Event[]): View => {
  const view = new View()
  for (const event of events) fold(view, event)
  return view
}

describe("a view", () => {
  it("matches the join after each event", async () => {
    await fc.assert(
      fc.property(log, (events) => {
        const tables = new Tables()
        const view = new View()
        for (const event of events) {
          expect(fold(view, event)).toEqual(tables.apply(event))
          for (const [key, row] of view.rows) expect(row, key).toEqual(tables.row(key))
        }
      }),
    )
  })

  it("is the same for old and upcast events", async () => {
    await fc.assert(
      fc.property(log, (events) => {
        const today = events.map((event) => ({ ...event, body: upcast(event.body) }))
        expect(folded(today).rows).toEqual(folded(events).rows)
      }),
    )
  })
})
