/**
 * A key-value store on a simulated disk, for code that does not use Effect. `write` only queues a transaction, and `flush` then
 * performs the queued actions one at a time. A crash can therefore occur between any two, as if each call had blocked.
 */
import { Effect, Schema } from "effect"
import { Events, Storage, View } from "snowglobe"
import type { Network } from "snowglobe/protocol"

/** The values of one atomic write, as JSON. */
const Transaction = Schema.Struct({ values: Schema.Record(Schema.String, Schema.String) })

export const Transactions = Storage.journal("/store.log", Transaction)

const show = ({ values }: typeof Transaction.Type) =>
  Object.entries(values)
    .map(([key, json]) => `${key} ${json.replaceAll('"', "")}`)
    .join(", ")

export const transactionLabel = View.labelFor(Transaction, show)

/** Describes each write once: when it becomes durable, or else when a restart finds that it survived a crash. */
export const writes = Events.stored(Transactions).mapAccum(
  () => 0,
  (seen, { key, value, restored }) => {
    const verb = restored ? "restarts, and finds its last write:" : "writes"
    return [Math.max(seen, key), key > seen ? [`${verb} ${show(value)}`] : []]
  },
)

export const openStore = Effect.map(Transactions, (journal) => {
  const current = new Map(journal.restored.flatMap(({ values }) => Object.entries(values)))
  const queued: Effect.Effect<void, never, Network>[] = []
  return {
    read: <T>(key: string): T | undefined => {
      const json = current.get(key)
      return json === undefined ? undefined : JSON.parse(json)
    },
    write: (changes: Readonly<Record<string, unknown>>): void => {
      const pairs = Object.entries(changes).map(([key, value]) => [key, JSON.stringify(value ?? null)] as const)
      for (const [key, json] of pairs) current.set(key, json)
      queued.push(journal.append({ values: Object.fromEntries(pairs) }))
    },
    /** Queues another action behind the earlier writes. */
    enqueue: (action: Effect.Effect<void, never, Network>): void => {
      queued.push(action)
    },
    hasQueued: () => queued.length > 0,
    flush: Effect.suspend(() => Effect.all(queued.splice(0), { discard: true })),
  }
})
