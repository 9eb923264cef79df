/**
 * A cache tier under load: a web server that uses cache-aside with single flight, the cache nodes, and a database that can
 * serve only 30 % of the requests. To keep runs fast, one message carries all requests of a 50 ms batch.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import {
  Answered,
  addSample,
  client,
  durable,
  hashToUnit,
  memory,
  monotonicClock,
  Refused,
  record,
  serve,
  stations,
} from "#simulator/kit"
import { hashPair } from "#simulator/world"
import { modulo, rendezvous } from "#systems/ring/algorithm/placement"

const batchMillis = 50
export const clientTimeoutMillis = 1000
const meanTtlMillis = 30_000
const keyCount = 5000
/** The number of concurrent queries in the database. Each takes 50 to 150 ms, which gives 300 per second. */
const workers = 30
/** In queries per second. */
export const databaseCapacity = 10 * workers
const stampedeMillis = 1000

/** The value that the database has for a key. It never changes, and no two keys have the same value. */
export const databaseValue = (key: number): number => 100_000 + key

const Keys = Schema.Array(Schema.Int)
const Pairs = Schema.Array(Schema.Tuple([Schema.Int, Schema.Int]))
const ReadResult = Schema.Struct({ value: Schema.Int, hit: Schema.Boolean })
type Pair = (typeof Pairs.Type)[number]
type ReadResult = typeof ReadResult.Type

export const Site = RpcGroup.make(
  /** Starts a stampede: for 1 s, all users request the same new key. */
  Rpc.make("rush"),
  /** Reads one key. The request joins the next batch of the load, and takes the same path. */
  Rpc.make("read", { payload: { key: Schema.Int }, success: ReadResult, error: Refused }),
)
const Cache = RpcGroup.make(
  /** Stores the keys and values in `fills`. Returns the value of each key in `keys`, or null for a miss. */
  Rpc.make("lookup", { payload: { fills: Pairs, keys: Keys }, success: Schema.Array(Schema.NullOr(Schema.Int)) }),
)
/** The number of a query, its key, and the value. */
const Result = Schema.Tuple([Schema.Int, Schema.Int, Schema.Int])
const Database = RpcGroup.make(
  /** Submits queries as pairs of number and key. Returns the queries that have finished since the last exchange. */
  Rpc.make("exchange", {
    payload: { queries: Pairs },
    success: Schema.Struct({ results: Schema.Array(Result), rejected: Schema.Array(Schema.Int) }),
  }),
)

/** The longest queueing delay among the queries that started in this batch, in milliseconds. */
export const QueueDelay = Schema.TaggedStruct("QueueDelay", { millis: Schema.Int })
/** The number of requests, cache hits and database queries in a batch. */
export const Lookups = Schema.TaggedStruct("Lookups", { requests: Schema.Int, hits: Schema.Int, queries: Schema.Int })
/** The caches that respond, and the owner of each of the first 100 keys. */
export const Placement = Schema.TaggedStruct("Placement", {
  alive: Schema.Array(Schema.String),
  owners: Schema.Array(Schema.String),
})

/** The configuration of a node. The first value of each design choice is the default. */
interface Config {
  readonly id: string
  readonly bootstrap: boolean
  readonly nodes: { readonly cache: readonly string[] }
  readonly parameters: { readonly requests: number }
  readonly design: {
    readonly late: "store" | "discard"
    readonly miss: "single-flight" | "each"
    readonly overload: "shed" | "queue"
    readonly placement: "rendezvous" | "modulo"
    readonly restart: "empty" | "warm"
  }
}

/** A cheap PRNG for numbers in [0, 1), seeded with one draw from `Random`. */
const seededRandom = Effect.map(Random.nextInt, (seed) => {
  let draws = 0
  return () => hashToUnit(hashPair(seed, draws++))
})
/** A power law: half of all requests are for a sixteenth of the keys. */
const popularKey = (random: () => number): number => {
  const uniform = random()
  const square = uniform * uniform
  return Math.floor(keyCount * (square * square))
}

/** Returns the function that maps a key to its cache node. */
const placeKeys = (caches: readonly string[], design: Config["design"]) => {
  const placement = design.placement === "modulo" ? modulo(caches) : rendezvous(caches)
  return (key: number): string => placement.owner(String(key))
}

/** Single flight: a web server's queries in flight, and the clients that wait for each. */
class InFlightQueries {
  /** By query number: the key, and the times at which the clients started waiting. */
  readonly #queries = new Map<number, { readonly key: number; readonly waitingSince: number[] }>()
  /** The number of the last query for each key. */
  readonly #latest = new Map<number, number>()
  #started = 0

  /** Adds a client to the query in flight for a key. Returns false if there is none that it can share. */
  join(key: number, at: number): boolean {
    const query = this.#queries.get(this.#latest.get(key) ?? -1)
    // Do not join a query whose first client has timed out, because its response may never arrive.
    if (query === undefined || at - (query.waitingSince[0] ?? 0) >= clientTimeoutMillis) return false
    query.waitingSince.push(at)
    return true
  }

  /** Registers a new query for one client, and returns its number. */
  start(key: number, at: number): number {
    const number = ++this.#started
    this.#queries.set(number, { key, waitingSince: [at] })
    this.#latest.set(key, number)
    return number
  }

  /** Removes a query. Returns its key, and the latencies in milliseconds of the clients that have not timed out. */
  complete(number: number, at: number): { readonly key: number; readonly latencies: readonly number[] } | undefined {
    const query = this.#queries.get(number)
    if (query === undefined) return undefined
    this.#queries.delete(number)
    const latencies = query.waitingSince.map((since) => at - since).filter((millis) => millis <= clientTimeoutMillis)
    return { key: query.key, latencies }
  }
}

type Reply = (response: Effect.Effect<ReadResult, Refused>) => void
const overloaded = Effect.suspend(() => Effect.fail(new Refused({ reason: "the database is overloaded" })))

/** The web server generates the load, and serves it with cache-aside. */
export const webServer = ({ nodes, parameters, design }: Config) =>
  serve(
    Site,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const random = yield* seededRandom
      const { exchange } = client(Database, "db")
      const caches = nodes.cache.map((name) => ({ name, ...client(Cache, name), isDown: false }))
      const inFlight = new InFlightQueries()
      const stampede = { key: keyCount, until: 0 }
      /** The query results that the next batch stores in the caches. */
      let pendingFills: Pair[] = []
      let recordedMembers = ""
      /** The `read` calls that join the next batch, and those that have missed and wait for a query, by key. */
      let nextReads = new Map<number, Reply[]>()
      const waiting = new Map<number, Reply[]>()
      const respond = (
        calls: Map<number, Reply[]>,
        key: number,
        response: Effect.Effect<ReadResult, Refused>,
      ): void => {
        for (const reply of calls.get(key) ?? []) reply(response)
        calls.delete(key)
      }

      /** Stores `fills` in the caches, looks up `keys`, and returns those that miss. A timeout counts as a miss. */
      const lookup = Effect.fnUntraced(function* (
        keys: readonly number[],
        fills: readonly Pair[],
        onHit: (key: number, value: number) => void,
      ) {
        const alive = caches.filter(({ isDown }) => !isDown)
        const names = alive.map(({ name }) => name)
        if (names.length === 0) return keys
        const owner = placeKeys(names, design)
        if (names.join() !== recordedMembers)
          yield* record(Placement, { alive: names, owners: Array.from({ length: 100 }, (_, key) => owner(key)) })
        recordedMembers = names.join()
        const requests = new Map(names.map((name) => [name, { keys: [] as number[], fills: [] as Pair[] }]))
        for (const key of keys) requests.get(owner(key))?.keys.push(key)
        for (const fill of fills) requests.get(owner(fill[0]))?.fills.push(fill)
        const misses = yield* Effect.forEach(
          alive,
          (cache) => {
            const request = requests.get(cache.name) ?? { keys: [], fills: [] }
            return Effect.match(cache.lookup(request), {
              onSuccess: (values) =>
                request.keys.filter((key, index) => {
                  const value = values[index] ?? null
                  if (value !== null) onHit(key, value)
                  return value === null
                }),
              onFailure: () => {
                cache.isDown = true
                return request.keys
              },
            })
          },
          { concurrency: "unbounded" },
        )
        return misses.flat()
      })

      const serveBatch = Effect.gen(function* () {
        // 1. Look up the keys of this batch in the caches.
        const keys = Array.from({ length: Math.round((parameters.requests * batchMillis) / 1000) }, () =>
          now() < stampede.until ? stampede.key : popularKey(random),
        )
        const fills = pendingFills
        pendingFills = []
        const reads = nextReads
        nextReads = new Map()
        keys.push(...reads.keys())
        const misses = yield* lookup(keys, fills, (key, value) => {
          if (reads.has(key)) respond(reads, key, Effect.succeed({ value, hit: true }))
        })
        for (const [key, replies] of reads) waiting.set(key, [...(waiting.get(key) ?? []), ...replies])

        // 2. Query the database for the misses.
        const queries: Pair[] = []
        for (const key of misses)
          if (design.miss === "each" || !inFlight.join(key, now())) queries.push([inFlight.start(key, now()), key])
        const hits = keys.length - misses.length
        yield* record(Lookups, { requests: keys.length, hits, queries: queries.length })
        const { results, rejected } = yield* Effect.orElseSucceed(exchange({ queries }), () => ({
          results: [],
          rejected: [],
        }))

        // 3. Respond to the clients of the queries that have finished, and queue the results for the caches.
        const histogram: number[] = []
        for (let hit = 0; hit < hits; hit++) addSample(histogram, 0)
        let inTime = hits
        for (const [number, key, value] of results) {
          // Query numbers are reused after a restart, so the key in the result must match the key of the waiting query.
          const query = inFlight.complete(number, now())
          const latencies = query?.key === key ? query.latencies : []
          if (waiting.has(key)) respond(waiting, key, Effect.succeed({ value, hit: false }))
          for (const millis of latencies) addSample(histogram, millis)
          inTime += latencies.length
          if (design.late === "discard" && latencies.length === 0) continue
          pendingFills.push([key, value])
        }
        for (const number of rejected) {
          const key = inFlight.complete(number, now())?.key
          if (key !== undefined && waiting.has(key)) respond(waiting, key, overloaded)
        }
        yield* record(Answered, { first: keys.length, again: 0, inTime, took: histogram })
      })

      /** A cache that timed out gets no requests until it responds to a probe. */
      const probe = Effect.gen(function* () {
        yield* Effect.sleep("1 second")
        for (const cache of caches.filter(({ isDown }) => isDown)) {
          const response = yield* Effect.option(cache.lookup({ fills: [], keys: [] }))
          cache.isDown = response._tag === "None"
        }
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.forkScoped(serveBatch), Effect.sleep(batchMillis))))
      yield* Effect.forkScoped(Effect.forever(probe))
      return {
        rush: () =>
          Effect.sync(() => {
            stampede.key++
            stampede.until = now() + stampedeMillis
          }),
        read: ({ key }) =>
          Effect.callback((reply: Reply) => void nextReads.set(key, [...(nextReads.get(key) ?? []), reply])),
      }
    }),
  )

/** The periodic snapshot of a cache: its entries, and their expiry times by the wall clock. */
const Snapshot = durable(
  "/held",
  Schema.Array(Schema.Tuple([Schema.Int, Schema.Struct({ value: Schema.Int, until: Schema.Finite })])),
  [],
)
const snapshotInterval = "5 seconds"

/** A cache node. Its entries expire, and are never evicted. */
export const cacheNode = ({ id, bootstrap, nodes, parameters, design }: Config) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const random = yield* seededRandom
      const entries = new Map<number, { readonly value: number; readonly until: number }>()
      /** TTLs have jitter, so that entries that were stored together do not expire together. */
      const add = (key: number, value: number, at: number) =>
        void entries.set(key, { value, until: at + meanTtlMillis * (0.5 + random()) })
      const get = (key: number, at: number): number | null => {
        const entry = entries.get(key)
        return entry !== undefined && entry.until > at ? entry.value : null
      }
      const owner = placeKeys(nodes.cache, design)
      // Pre-warm the cache at the start of a run, as if the site had been up for 3 TTLs.
      const bootedAt = now()
      const isOwned = Array.from({ length: bootstrap ? keyCount : 0 }, (_, key) => owner(key) === id)
      for (let ago = bootstrap ? 3 * meanTtlMillis : 0; ago > 0; ago -= 1000 / parameters.requests) {
        const key = popularKey(random)
        if (isOwned[key] && get(key, bootedAt - ago) === null) add(key, databaseValue(key), bootedAt - ago)
      }
      // A reboot resets the monotonic clock, so its times mean nothing on disk. The snapshot has times of the wall clock instead.
      const wallClockOffset = Effect.map(Clock.currentTimeMillis, (wall) => wall - now())
      const snapshots = Effect.gen(function* () {
        const saved = yield* Snapshot
        const offsetAtStart = yield* wallClockOffset
        for (const [key, { value, until }] of saved.value)
          if (!entries.has(key)) entries.set(key, { value, until: until - offsetAtStart })
        for (;;) {
          const offset = yield* wallClockOffset
          const live = [...entries].filter(([, { until }]) => until > now())
          yield* saved.set(live.map(([key, { value, until }]) => [key, { value, until: until + offset }]))
          yield* Effect.sleep(snapshotInterval)
        }
      })
      const display = yield* memory<string, string>("cache")
      let requests = 0
      let misses = 0
      /** Updates the displayed number of entries and the hit rate of the last second. */
      const updateDisplay = Effect.sync(() => {
        const at = now()
        for (const [key, { until }] of entries) if (until <= at) entries.delete(key)
        display.set("entries", `${entries.size}`)
        display.set("hit rate", requests === 0 ? "no requests" : `${Math.round(100 * (1 - misses / requests))} %`)
        requests = 0
        misses = 0
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(updateDisplay, Effect.sleep("1 second"))))
      // Load the snapshot in the background. Only a few requests miss before it is read.
      if (design.restart === "warm") yield* Effect.forkScoped(snapshots)
      return {
        lookup: ({ keys, fills }) =>
          Effect.sync(() => {
            const at = now()
            for (const [key, value] of fills) add(key, value, at)
            const values = keys.map((key) => get(key, at))
            requests += keys.length
            for (const value of values) if (value === null) misses++
            return values
          }),
      }
    }),
  )

/** The database runs 30 queries at a time, and queues the others. */
export const database = ({ design }: Config) =>
  serve(
    Database,
    Effect.gen(function* () {
      const random = yield* seededRandom
      // Load shedding: the database rejects a query while there is still time to serve the queries behind it.
      const queueTimeout = design.overload === "queue" ? {} : { queueTimeout: clientTimeoutMillis / 2 }
      const { queries: station } = yield* stations({ queries: { workers, ...queueTimeout } })
      let results: (typeof Result.Type)[] = []
      let rejected: number[] = []
      let maxDelay = 0
      return {
        exchange: Effect.fnUntraced(function* ({ queries }) {
          const { now, advance } = station.group
          const at = now()
          for (const [query, key] of queries) {
            station.join({
              at,
              work: 50 + 100 * random(),
              begins: (startedAt) => {
                maxDelay = Math.max(maxDelay, startedAt - at)
              },
              ends: () => void results.push([query, key, databaseValue(key)]),
              givesUp: () => void rejected.push(query),
            })
          }
          advance()
          yield* record(QueueDelay, { millis: Math.round(maxDelay) })
          const response = { results, rejected }
          results = []
          rejected = []
          maxDelay = 0
          return response
        }),
      }
    }),
  )
