/** A durable table of numbered orders, and its invariant. The system mainly models load, and this gives it data to check. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { operationName } from "#simulator/consistency"
import { always, type Events, type InvariantSpec, openJournal } from "#simulator/kit"

/** The number that the database has given to an order. It counts from 1. */
export const Receipt = Schema.Struct({ order: Schema.String, number: Schema.Int })
export type Receipt = typeof Receipt.Type

/** Opens the table of orders, and returns a function that stores one durably. A repeated order keeps its number. */
export const openOrders = Effect.gen(function* () {
  const log = yield* openJournal<string>("/orders")
  const lock = yield* Semaphore.make(1)
  const numbers = new Map(log.restored.map((order, index) => [order, index + 1]))
  const insert = Effect.fnUntraced(function* (order: string) {
    const number = numbers.get(order) ?? numbers.size + 1
    if (!numbers.has(order)) yield* log.append(order)
    numbers.set(order, number)
    return { order, number }
  })
  return (order: string): Effect.Effect<Receipt> => lock.withPermit(insert(order))
})

/** Checks receipts against a counter. An order without a response may or may not have taken a number. */
export const ordersAreNumbered = (
  calls: Events<{ readonly id: string }>,
  receipts: Events<{ readonly id: string; readonly response: Receipt }>,
): InvariantSpec =>
  always(
    "Each acknowledged order gets its own receipt. The database assigns unique numbers in real-time order, and only to orders that clients sent.",
    ({ on, check }) => {
      const owners = new Map<number, string>()
      let highest = 0
      /** By order: the highest acknowledged number when the order was sent. */
      const sent = new Map<string, number>()
      on(calls, ({ id }) => void sent.set(id, highest))
      on(receipts, ({ id, response: { order, number } }, { node }) => {
        const summary = `${node} gets number ${number} for ${operationName(id)}`
        const before = sent.get(id) ?? 0
        const owner = owners.get(number)
        check(order === id, () => `${summary}, but the receipt is for "${operationName(order)}"`)
        check(owner === undefined, () => `${summary}, but ${operationName(owner ?? "")} already has that number`)
        check(
          number > before && number <= sent.size,
          () => `${summary}, but the number must be from ${before + 1} to ${sent.size}`,
        )
        owners.set(number, id)
        highest = Math.max(highest, number)
      })
    },
  )
