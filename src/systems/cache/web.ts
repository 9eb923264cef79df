/** A web server: it asks a cache first, and the database for what that lacks. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, record, serve } from "#kit"
import type { CallTimeout } from "#world"
import { clusterOf } from "./cluster.ts"
import type { NodeSelf } from "./design.ts"
import { Database, Replica, type Row, Server } from "./protocol.ts"
import { rowsInMemory } from "./rows.ts"

/** A server begins to query the database for a row, or waits no longer. */
export const Query = Schema.TaggedStruct("Query", { key: Schema.String, is: Schema.Literals(["begun", "over"]) })
/** A client is given a row. */
export const Served = Schema.TaggedStruct("Served", { from: Schema.Literals(["server", "cache", "database"]) })

export const webServer = (place: NodeSelf) =>
  serve(
    Server,
    Effect.gen(function* () {
      const { id, nodes, parameters, design } = place
      const database = client(Database, "db")
      const source = design.source === "primary" ? database : client(Replica, "replica")
      const others = nodes.web.filter((each) => each !== id).map((each) => client(Server, each))
      const caches = yield* clusterOf(place)
      const isTold = design.near === "broadcast"
      const near =
        design.near === "none"
          ? undefined
          : yield* rowsInMemory({
              follows: !isTold,
              compares: !isTold,
              ttl: isTold ? parameters.ttl : Number.POSITIVE_INFINITY,
            })

      const queries = new Map<string, Deferred.Deferred<Row, CallTimeout>>()
      const query = Effect.fnUntraced(function* (key: string, from: typeof source) {
        const same = queries.get(key)
        if (same !== undefined && design.miss === "single-flight") return yield* Deferred.await(same)
        const own = Deferred.makeUnsafe<Row, CallTimeout>()
        queries.set(key, own)
        yield* record(Query, { key, is: "begun" })
        const row = yield* Effect.exit(from.query({ key }))
        yield* record(Query, { key, is: "over" })
        queries.delete(key)
        Deferred.doneUnsafe(own, row)
        return yield* row
      })
      const find = Effect.fnUntraced(function* (key: string, seen: number) {
        const own = near?.get(key) ?? null
        if (own !== null && (isTold || own.version >= seen)) return [own, "server"] as const
        const held = yield* caches.get(key)
        if (held !== null && held.version >= seen) return [held, "cache"] as const
        const found = yield* query(key, source)
        // A query that others had begun may be older than what this client has seen, and a copy is behind.
        const row = found.version >= seen ? found : yield* query(key, database)
        yield* caches.set(key, row)
        return [row, "database"] as const
      })

      return {
        fetch: Effect.fnUntraced(function* ({ key, seen }) {
          const [row, from] = yield* find(key, seen)
          yield* record(Served, { from })
          if (from !== "server") near?.set(key, row)
          return { ...row, cache: from === "database" ? ("miss" as const) : ("hit" as const) }
        }),
        write: Effect.fnUntraced(function* ({ key, value }) {
          if (design.update === "delete-before") yield* caches.delete(key, null)
          const row = yield* database.save({ key, value })
          if (design.update === "delete-after") yield* caches.delete(key, row.version)
          if (design.update === "write-through" || design.update === "dual-write") yield* caches.set(key, row)
          if (isTold) {
            near?.forget(key, null)
            yield* Effect.forEach(others, ({ forget }) => Effect.ignore(forget({ key })), { concurrency: "unbounded" })
          }
          return row
        }),
        forget: ({ key }) => Effect.sync(() => near?.forget(key, null)),
      }
    }),
  )
