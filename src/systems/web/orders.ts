/**
 * A durable table of numbered orders, and its invariant. Systems that mainly model load use it, so that they also have data to
 * check.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { operationName } from "#consistency"
import { always, type Events, type InvariantSpec, openJournal } from "#kit"

/** The number that a database has given to an order. Each database counts from 1. */
export const Receipt = Schema.Struct({ database: Schema.String, order: Schema.String, number: Schema.Int })
export type Receipt = typeof Receipt.Type

/** Opens the table of orders, and returns a function that stores one durably. A repeated order keeps its number. */
export const openOrders = Effect.fnUntraced(function* (database: string) {
  const log = yield* openJournal<string>("/orders")
  const lock = yield* Semaphore.make(1)
  const numbers = new Map(log.restored.map((order, index) => [order, index + 1]))
  const insert = Effect.fnUntraced(function* (order: string) {
    const number = numbers.get(order) ?? numbers.size + 1
    if (!numbers.has(order)) yield* log.append(order)
    numbers.set(order, number)
    return { database, order, number }
  })
  return (order: string): Effect.Effect<Receipt> => lock.withPermit(insert(order))
})

/** Checks receipts against a counter in each of the `databases`. An order without a response may or may not have taken a number. */
export const ordersAreNumbered = (
  databases: readonly string[],
  calls: Events<{ readonly id: string }>,
  receipts: Events<{ readonly id: string; readonly response: Receipt }>,
): InvariantSpec =>
  always(
    "Each acknowledged order gets its own receipt. A database assigns unique numbers in real-time order, and only to orders that clients sent.",
    ({ on, check }) => {
      const owners = new Map<string, string>()
      let highest: Readonly<Record<string, number>> = {}
      /** By order: the highest acknowledged number of each database when the order was sent. */
      const sent = new Map<string, typeof highest>()
      on(calls, ({ id }) => void sent.set(id, highest))
      on(receipts, ({ id, response: { database, order, number } }, { node }) => {
        const summary = `${node} gets number ${number} from ${database} for ${operationName(id)}`
        const before = sent.get(id)?.[database] ?? 0
        const owner = owners.get(`${database} ${number}`)
        check(order === id, () => `${summary}, but the receipt is for "${operationName(order)}"`)
        check(databases.includes(database), () => `${summary}, but there is no database "${database}"`)
        check(owner === undefined, () => `${summary}, but ${operationName(owner ?? "")} already has that number`)
        check(
          number > before && number <= sent.size,
          () => `${summary}, but the number must be from ${before + 1} to ${sent.size}`,
        )
        owners.set(`${database} ${number}`, id)
        highest = { ...highest, [database]: Math.max(highest[database] ?? 0, number) }
      })
    },
  )
