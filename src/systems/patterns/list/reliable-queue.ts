/**
 * The reliable queue pattern (redis.io, RPOPLPUSH). A job moves events, oldest first, to its own processing list, stores them in a
 * table, and only then removes them. An event is therefore always in a list or in the table.
 */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { client, journal, serve } from "#simulator/kit"
import { RedisApi, Values } from "./redis.ts"

/** The calls of clients. */
export const BufferApi = RpcGroup.make(
  Rpc.make("push", { payload: { count: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 1000 })) } }),
  /** Returns the events that are in a list, and the rows of the table. */
  Rpc.make("read", { success: Schema.Struct({ queued: Values, stored: Values }) }),
)
export const TableApi = RpcGroup.make(
  Rpc.make("insert", { payload: { events: Values } }),
  Rpc.make("select", { success: Values }),
)

/** Requests time out after 400 ms, and are not retried. */
export const rpcOptions = { timeout: 400 }

/** The list that events are pushed to. */
export const eventsKey = "events"
/** The list in which a job keeps events until they are stored. */
export const processingKey = (job: string) => `processing:${job}`

/** The events of a push are named after the call, so no two are equal. */
export const eventsOf = (id: string, count: number) =>
  Array.from({ length: count }, (_, nth) => (count === 1 ? id : `${id}.${nth + 1}`))

interface FlushConfig {
  readonly batchSize: number
  /** The interval between flushes, and the time to store a batch, in milliseconds. */
  readonly interval: number
  readonly insertDuration: number
  readonly design: { readonly flush: "processing-list" | "no-recovery" | "lrange-ltrim" }
}

/** A job that periodically moves events from the list to the table. */
export const flushJob = (id: string, { batchSize, interval, insertDuration, design }: FlushConfig) => {
  const { run } = client(RedisApi, "list", rpcOptions)
  const table = client(TableApi, "db", rpcOptions)
  const store = (events: readonly string[]) => Effect.andThen(Effect.sleep(insertDuration), table.insert({ events }))

  /** The flawed flush. LTRIM removes by position, so it removes events pushed after LRANGE. */
  const readAndTrim = Effect.gen(function* () {
    const events = yield* run({ _tag: "LRANGE", key: eventsKey, start: 0, stop: batchSize })
    if (events.length === 0) return
    yield* store(events)
    yield* run({ _tag: "LTRIM", key: eventsKey, start: batchSize, stop: -1 })
  })
  /** Fills the processing list up to a batch, starting with the leftovers of a crash. Stores the events, and only then removes them. */
  const drain = Effect.gen(function* () {
    const processing = processingKey(id)
    const leftovers =
      design.flush === "no-recovery" ? [] : yield* run({ _tag: "LRANGE", key: processing, start: 0, stop: -1 })
    const events = [...leftovers]
    while (events.length < batchSize) {
      const [event] = yield* run({ _tag: "RPOPLPUSH", key: eventsKey, to: processing })
      if (event === undefined) break
      events.push(event)
    }
    if (events.length > 0) yield* store(events)
    for (const value of events) yield* run({ _tag: "LREM", key: processing, count: 0, value })
    return events.length
  }).pipe(Effect.repeat({ while: (stored) => stored >= batchSize }))

  // In the flawed design, the timer does not wait for the previous flush, so a slow flush overlaps with the next
  // one.
  const flush = design.flush === "lrange-ltrim" ? Effect.forkChild(Effect.ignore(readAndTrim)) : Effect.ignore(drain)
  return Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(interval), flush)))
}

export const Rows = journal("/rows", Schema.String)

/** The table. With `hasUniqueKey`, a unique key deduplicates events. */
export const database = (hasUniqueKey: boolean) =>
  serve(
    TableApi,
    Effect.map(Rows, (rows) => {
      const all = [...rows.restored]
      const known = new Set(all)
      return {
        insert: ({ events }) => {
          const fresh = hasUniqueKey ? [...new Set(events)].filter((event) => !known.has(event)) : events
          for (const event of fresh) known.add(event)
          return fresh.length === 0 ? Effect.void : Effect.map(rows.append(...fresh), () => void all.push(...fresh))
        },
        select: () => Effect.succeed([...all]),
      }
    }),
    { concurrency: 1 },
  )
