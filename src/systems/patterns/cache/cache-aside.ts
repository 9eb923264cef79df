/**
 * Cache-aside with versioned invalidation. This file follows a request: the client, the web server, its client for the
 * cache cluster, a cache node, and the store that holds the cached rows.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, durable, memory, monotonicClock, record, serve } from "#simulator/kit"
import type { CallTimeout, Network } from "#simulator/world"
import { modulo, rendezvous } from "#systems/ring/algorithm/placement"
import { followFeed } from "./database.ts"
import { Cache, Database, Query, Replica, type Row, Served, Server } from "./messages.ts"

/** The configuration of a node. The first value of each design choice is the default. */
interface Config {
  readonly id: string
  readonly nodes: { readonly cache: readonly string[]; readonly web: readonly string[] }
  readonly parameters: { readonly ttl: number }
  readonly design: {
    readonly fill: "versioned" | "unconditional"
    readonly update: "change-feed" | "delete-after" | "delete-before" | "write-through" | "dual-write" | "ttl" | "keep"
    readonly source: "primary" | "replica"
    readonly miss: "single-flight" | "each"
    readonly restart: "catch-up" | "empty" | "snapshot-only"
    readonly near: "none" | "versioned" | "broadcast"
  }
}

export const clientTimeoutMillis = 1000
/** How long a web server skips a cache node after a timeout. */
const skipMillis = 1000
const snapshotIntervalMillis = 500
const expiryIntervalMillis = 100
const noTtl = Number.POSITIVE_INFINITY

/** A client's session. It sends the newest version that it has seen of a row, for read-your-writes and monotonic reads. */
export const openSession = ({ nodes }: Config) => {
  const seen = new Map<string, number>()
  const observe = <A extends Row>(key: string, row: A): A => {
    seen.set(key, Math.max(row.version, seen.get(key) ?? 0))
    return row
  }
  // Hashing the operation's id stands in for a load balancer.
  const serverFor = (id: string) => client(Server, modulo(nodes.web).owner(id), { timeout: clientTimeoutMillis })
  return {
    fetch: (key: string, id: string) =>
      Effect.map(serverFor(id).fetch({ key, minVersion: seen.get(key) ?? 0 }), (row) => observe(key, row)),
    write: (key: string, value: number, id: string) =>
      Effect.map(serverFor(id).write({ key, value }), (row) => ({ wrote: observe(key, row).version })),
  }
}

/** A web server reads from the cache first. After a miss, it queries the database and fills the cache. */
export const webServer = (config: Config) =>
  serve(
    Server,
    Effect.gen(function* () {
      const { id, nodes, parameters, design } = config
      const primary = client(Database, "db")
      const source = design.source === "replica" ? client(Replica, "replica") : primary
      const peers = nodes.web.filter((name) => name !== id).map((name) => client(Server, name))
      const caches = yield* cacheCluster(config)
      let near: Store | undefined
      if (design.near === "versioned") near = yield* openStore({ followsFeed: true, checksVersions: true, ttl: noTtl })
      if (design.near === "broadcast")
        near = yield* openStore({ followsFeed: false, checksVersions: false, ttl: parameters.ttl })

      /** Single flight: concurrent misses for a row wait for the query that is already in flight. */
      const inFlight = new Map<string, Deferred.Deferred<Row, CallTimeout>>()
      const query = Effect.fnUntraced(function* (key: string, database: typeof source) {
        const shared = design.miss === "each" ? undefined : inFlight.get(key)
        if (shared !== undefined) return yield* Deferred.await(shared)
        const result = Deferred.makeUnsafe<Row, CallTimeout>()
        inFlight.set(key, result)
        yield* record(Query, { key, phase: "start" })
        const row = yield* Effect.exit(database.query({ key }))
        yield* record(Query, { key, phase: "end" })
        inFlight.delete(key)
        Deferred.doneUnsafe(result, row)
        return yield* row
      })

      /** Returns a row and its source. A cached row that is older than `minVersion` counts as a miss. */
      const read = Effect.fnUntraced(function* (key: string, minVersion: number) {
        const local = near?.get(key) ?? null
        if (local !== null && (design.near === "broadcast" || local.version >= minVersion))
          return [local, "near cache"] as const
        const cached = yield* caches.get(key)
        if (cached !== null && cached.version >= minVersion) return [cached, "cache"] as const
        const found = yield* query(key, source)
        // A shared query or a lagging replica can return an older version than the client has seen.
        const row = found.version >= minVersion ? found : yield* query(key, primary)
        yield* caches.set(key, row)
        return [row, "database"] as const
      })

      return {
        fetch: Effect.fnUntraced(function* ({ key, minVersion }) {
          const [row, from] = yield* read(key, minVersion)
          yield* record(Served, { from })
          if (from !== "near cache") near?.set(key, row)
          return { ...row, cache: from === "database" ? ("miss" as const) : ("hit" as const) }
        }),
        // By default a write goes only to the database, and the caches learn of it from the change feed.
        write: Effect.fnUntraced(function* ({ key, value }) {
          if (design.update === "delete-before") yield* caches.delete(key, null)
          const row = yield* primary.save({ key, value })
          if (design.update === "delete-after") yield* caches.delete(key, row.version)
          if (design.update === "write-through" || design.update === "dual-write") yield* caches.set(key, row)
          if (design.near === "broadcast") {
            near?.invalidate(key, null)
            yield* Effect.forEach(peers, (peer) => Effect.ignore(peer.invalidate({ key })), {
              concurrency: "unbounded",
            })
          }
          return row
        }),
        invalidate: ({ key }) => Effect.sync(() => near?.invalidate(key, null)),
      }
    }),
  )

const connect = (name: string) => client(Cache, name)

/** A web server's client for the cache nodes. It routes keys by rendezvous hashing, and skips nodes that timed out. */
const cacheCluster = Effect.fnUntraced(function* ({ nodes }: Config) {
  const now = yield* monotonicClock
  const caches = new Map(nodes.cache.map((name) => [name, connect(name)]))
  const skipUntil = new Map<string, number>()
  /** Sends a request to the node that owns the key. A timeout, or having no reachable node, counts as a miss. */
  const send = Effect.fnUntraced(function* <A>(
    key: string,
    request: (cache: ReturnType<typeof connect>) => Effect.Effect<A, CallTimeout, Network>,
  ) {
    const reachable = nodes.cache.filter((name) => (skipUntil.get(name) ?? 0) <= now())
    const owner = rendezvous(reachable).owner(key)
    const cache = caches.get(owner)
    if (cache === undefined) return null
    return yield* Effect.catch(request(cache), () => {
      skipUntil.set(owner, now() + skipMillis)
      return Effect.succeed(null)
    })
  })
  return {
    get: (key: string) => send(key, (cache) => cache.get({ key })),
    set: (key: string, row: Row) => send(key, (cache) => cache.set({ key, row })),
    delete: (key: string, version: number | null) => send(key, (cache) => cache.delete({ key, version })),
  }
})

/** Whether a cache node invalidates outdated rows by itself, without a request from a web server, and how. */
const invalidationOf = ({ design, parameters }: Config) => {
  switch (design.update) {
    case "change-feed":
    case "write-through":
      return { followsFeed: true, ttl: noTtl }
    case "ttl":
      return { followsFeed: false, ttl: parameters.ttl }
    case "delete-after":
    case "delete-before":
    case "dual-write":
    case "keep":
      return { followsFeed: false, ttl: noTtl }
  }
}

/** A cache node, which all web servers share. After a restart, it restores a snapshot and resumes the feed from there. */
export const cacheNode = (config: Config) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const { design } = config
      const { followsFeed, ttl } = invalidationOf(config)
      // Without the change feed, a node cannot bring a snapshot up to date.
      const restartsEmpty = !followsFeed || design.restart === "empty"
      const saved = restartsEmpty ? undefined : yield* durable("/snapshot", Snapshot, emptySnapshot)
      const { at, entries } = saved?.value ?? emptySnapshot
      // Resuming from the highest possible version skips the changes since the snapshot.
      const resumeAt = design.restart === "snapshot-only" ? Number.MAX_SAFE_INTEGER : at
      const checksVersions = design.fill !== "unconditional"
      const store = yield* openStore({ followsFeed, checksVersions, ttl, initial: { at: resumeAt, entries } })
      if (saved !== undefined) {
        const save = Effect.suspend(() => {
          const snapshot = store.snapshot()
          return snapshot === undefined ? Effect.void : saved.set(snapshot)
        })
        yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(snapshotIntervalMillis), save)))
      }
      return {
        get: ({ key }) => Effect.sync(() => store.get(key)),
        set: ({ key, row }) => Effect.sync(() => store.set(key, row)),
        delete: ({ key, version }) => Effect.sync(() => store.invalidate(key, version)),
      }
    }),
  )

/** A cached row. `value` is null for a tombstone: the row has changed, and has not been filled since. */
interface Entry {
  readonly value: number | null
  readonly version: number
  /** In milliseconds, by this node's monotonic clock. */
  readonly storedAt: number
}

export const CachedRows = memory<string, Entry, Row | undefined>("rows", ({ value, version }) =>
  value === null ? undefined : { value, version },
)

/** The entries of a store as of database version `at`. */
export const Snapshot = Schema.Struct({
  at: Schema.Int,
  entries: Schema.Array(Schema.Struct({ key: Schema.String, value: Schema.NullOr(Schema.Int), version: Schema.Int })),
})
export type Snapshot = typeof Snapshot.Type
const emptySnapshot: Snapshot = { at: 0, entries: [] }

interface StoreOptions {
  /** Whether the change feed invalidates rows. If so, every lookup misses while the feed lags. */
  readonly followsFeed: boolean
  /** Whether the store rejects a row that is older than the newest version that it knows. */
  readonly checksVersions: boolean
  /** In milliseconds. */
  readonly ttl: number
  readonly initial?: Snapshot
}

type Store = Effect.Success<ReturnType<typeof openStore>>

/** Opens the in-memory store of a cache node or of a near cache. */
const openStore = Effect.fnUntraced(function* ({
  followsFeed,
  checksVersions,
  ttl,
  initial = emptySnapshot,
}: StoreOptions) {
  const now = yield* monotonicClock
  const entries = yield* CachedRows
  let isDirty = false
  const put = (key: string, value: number | null, version: number) => {
    entries.set(key, { value, version, storedAt: now() })
    isDirty = true
  }
  const versionOf = (key: string) => entries.get(key)?.version ?? 0
  /** Leaves a tombstone with the row's new version, which blocks a late fill. With null, it only deletes the entry. */
  const invalidate = (key: string, version: number | null) => {
    if (version === null) entries.delete(key)
    else if (version > versionOf(key)) put(key, null, version)
  }
  for (const { key, value, version } of initial.entries) put(key, value, version)
  const feed = followsFeed ? yield* followFeed(initial.at, (key, { version }) => invalidate(key, version)) : undefined
  const expire = Effect.sync(() => {
    for (const [key, { storedAt }] of entries) if (now() - storedAt > ttl) entries.delete(key)
  })
  if (ttl !== noTtl)
    yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(expiryIntervalMillis), expire)))

  return {
    get: (key: string): Row | null => {
      if (feed !== undefined && !feed.isCurrent()) return null
      const entry = entries.get(key)
      return entry === undefined || entry.value === null ? null : { value: entry.value, version: entry.version }
    },
    set: (key: string, { value, version }: Row) => {
      if (!checksVersions || version >= versionOf(key)) put(key, value, version)
    },
    invalidate,
    /** Returns the entries, or undefined if they have not changed since the last snapshot. */
    snapshot: (): Snapshot | undefined => {
      if (!isDirty) return undefined
      isDirty = false
      return {
        at: feed?.position() ?? 0,
        entries: Array.from(entries, ([key, { value, version }]) => ({ key, value, version })),
      }
    },
  }
})
