/** The cache-aside pattern: a read tries the cache and fills it on a miss, and a write deletes the cached row. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, eventually, intBelow, Storage, serve } from "snowglobe"

const key = intBelow("keys")
/** A row is the list of the writes to it. That exposes duplicate writes, and the longer of two rows is the newer one. */
const Row = Schema.Array(Schema.String)
type Row = typeof Row.Type

/** The API for clients. */
const Store = RpcGroup.make(
  Rpc.make("read", { payload: { key }, success: Row }),
  Rpc.make("write", { payload: { key }, success: Row }),
)

const Database = RpcGroup.make(
  Rpc.make("fetch", { payload: { key }, success: Row }),
  Rpc.make("save", { payload: { key }, success: Row }),
)

const Cache = RpcGroup.make(
  /** Returns the cached row, or on a miss a lease to fill it (Nishtala et al., 2013). */
  Rpc.make("get", { payload: { key }, success: Schema.Struct({ row: Schema.NullOr(Row), lease: Schema.String }) }),
  Rpc.make("fill", { payload: { key, row: Row, lease: Schema.String } }),
  Rpc.make("delete", { payload: { key } }),
)

const Rows = Storage.table("/rows", Row, Schema.Int)
const Cached = Storage.memory<number, Row, Row>("cached", (row) => row)

const database = serve(
  Database,
  Effect.map(Rows, (rows) => ({
    // The query returns the row as of its start.
    fetch: ({ key }) => Effect.delay(Effect.succeed(rows.get(key) ?? []), "50 millis"),
    save: ({ key }, { id }) => rows.update(key, (row = []) => (row.includes(id) ? row : [...row, id])),
  })),
)

const cacheFor = (fill: "leased" | "plain") =>
  serve(
    Cache,
    Effect.map(Cached, (rows) => {
      const leases = new Map<number, string>()
      return {
        get: ({ key }) =>
          Effect.sync(() => {
            const [row, lease] = [rows.get(key) ?? null, crypto.randomUUID()]
            if (row === null) leases.set(key, lease)
            return { row, lease }
          }),
        fill: ({ key, row, lease }) =>
          Effect.sync(() => {
            if (fill === "plain" || leases.get(key) === lease) rows.set(key, row)
          }),
        delete: ({ key }) => Effect.sync(() => void [leases, rows].map((its) => its.delete(key))),
      }
    }),
  )

export const cacheAside = defineSystem({
  name: "cache-aside",
  description: "Clients read from a cache first, and from the database on a miss (cache-aside).",
  parameters: { keys: { description: "Number of keys", min: 1, max: 2 } },
  designs: {
    fill: {
      description: "Which client may fill the cache after a miss?",
      values: {
        leased: "Only the client with the latest lease may fill a row, and a delete revokes the lease.",
        plain: { description: "Any client that missed a row may fill it.", breaks: ["no-stale-row-remains"] },
      },
    },
  },
  nodes: { database, cache: ({ design }) => cacheFor(design.fill) },
  calls: Store,
  client: () => {
    // A writer keeps retrying, because a lost invalidation would also leave a stale row.
    const database = client(Database, "database", { deadline: "1 minute" })
    const cache = client(Cache, "cache")
    const { delete: forget } = client(Cache, "cache", { deadline: "1 minute" })
    return {
      read: Effect.fn(function* ({ key }) {
        const { row, lease } = yield* Effect.orElseSucceed(cache.get({ key }), () => ({ row: null, lease: "" }))
        if (row !== null) return row
        const fetched = yield* database.fetch({ key })
        yield* Effect.ignore(cache.fill({ key, row: fetched, lease }))
        return fetched
      }),
      write: ({ key }) => Effect.tap(database.save({ key }), forget({ key })),
    }
  },
  invariants: {
    "no-stale-row-remains": eventually(
      "After the faults end, no cached row is older than the row in the database.",
      Events.memoryChanges(Cached),
      ({ on }) => {
        const cached = new Map<number, Row | undefined>()
        const rows = new Map<number, Row>()
        on(Events.starts, (_, { node }) => void (node === "cache" && cached.clear()))
        on(Events.memoryChanges(Cached), ({ key, value }) => void cached.set(key, value))
        on(Events.stored(Rows), ({ key, value }) => void rows.set(key, value))
        return () => {
          const stale = [...cached].find(([key, row]) => row !== undefined && row.length < (rows.get(key)?.length ?? 0))
          return stale && `row ${stale[0]} is stale`
        }
      },
    ),
  },
})
