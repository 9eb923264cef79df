/** A web server that uses cache-aside: it reads from the cache first, and from the database on a miss. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, record, serve } from "#kit"
import type { CallTimeout } from "#world"
import { clusterOf } from "./cluster.ts"
import type { NodeSelf } from "./design.ts"
import { Database, Replica, type Row, Server } from "./protocol.ts"
import { rowsInMemory } from "./rows.ts"

/** A server starts a database query for a row, or stops waiting for it. */
export const Query = Schema.TaggedStruct("Query", { key: Schema.String, is: Schema.Literals(["begun", "over"]) })
/** A server returns a row to a client, from this source. */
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
        // A shared query or a lagging replica can return a version older than the client has seen. Then query the
        // primary.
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
