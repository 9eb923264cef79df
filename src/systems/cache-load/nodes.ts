/**
 * The nodes of `cache-load`: web servers that use cache-aside, the caches, and a database that can serve 30 % of the
 * load.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import {
  Answered,
  client,
  count,
  durable,
  hashToUnit,
  memory,
  monotonicClock,
  Refused,
  record,
  serve,
  stations,
} from "#kit"
import { modulo, rendezvous } from "#systems/ring/placement"
import { join } from "#world"

/** The requests of this many milliseconds are batched into one message. */
const slice = 50
/** The client's timeout and the mean TTL of an entry, in milliseconds. */
export const patience = 1000
const ttl = 30_000
const keys = 5000
/** The number of concurrent queries in the database. Each takes 50 to 150 ms, which gives 300 per second. */
const workers = 30
/** The duration of a stampede on one new key, in milliseconds. */
const rushTime = 1000

/** The value that the database has for a key. It never changes, and no two keys have the same value. */
export const rowOf = (key: number): number => 100_000 + key

const Keys = Schema.Array(Schema.Int)
const Pairs = Schema.Array(Schema.Tuple([Schema.Int, Schema.Int]))
const Found = Schema.Struct({ value: Schema.Int, hit: Schema.Boolean })
type Pair = (typeof Pairs.Type)[number]
type Found = typeof Found.Type

export const Site = RpcGroup.make(
  /** Starts a stampede: for 1 s, all users request the same new key. */
  Rpc.make("rush"),
  /** Reads one key. The request joins the next slice of the load, and takes the same path. */
  Rpc.make("read", { payload: { key: Schema.Int }, success: Found, error: Refused }),
)
const Cache = RpcGroup.make(
  /** Stores the keys and values in `found`. Returns the value of each key in `asked`, or null for a miss. */
  Rpc.make("look", { payload: { found: Pairs, asked: Keys }, success: Schema.Array(Schema.NullOr(Schema.Int)) }),
)
/** The number of a query, its key, and the value. */
const Result = Schema.Tuple([Schema.Int, Schema.Int, Schema.Int])
const Database = RpcGroup.make(
  /** Submits queries as pairs of number and key. Returns the queries that have finished since the last exchange. */
  Rpc.make("exchange", {
    payload: { queries: Pairs },
    success: Schema.Struct({ found: Schema.Array(Result), refused: Schema.Array(Schema.Int) }),
  }),
)

/** The longest queueing delay among the queries that started in this slice, in milliseconds. */
export const Waited = Schema.TaggedStruct("Waited", { millis: Schema.Int })
/** The number of requests, cache hits and database queries in a slice. */
export const Looked = Schema.TaggedStruct("Looked", { asked: Schema.Int, hits: Schema.Int, queries: Schema.Int })
/** The caches that respond, and the owner of each of the first 100 keys. */
export const Placed = Schema.TaggedStruct("Placed", {
  alive: Schema.Array(Schema.String),
  owners: Schema.Array(Schema.String),
})

interface NodeSelf {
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

/** The periodic snapshot of a cache: its entries and their expiry times. */
const Saved = durable(
  "/held",
  Schema.Array(Schema.Tuple([Schema.Int, Schema.Struct({ value: Schema.Int, until: Schema.Finite })])),
  [],
)
const saveEvery = "5 seconds"

/** A cheap PRNG for numbers in [0, 1), seeded with one draw from `Random`. */
const dice = Effect.map(Random.nextInt, (seed) => {
  let drawn = 0
  return () => hashToUnit(join(seed, drawn++))
})
/** A power law: half of all requests are for a sixteenth of the keys. */
const popular = (draw: () => number): number => {
  const chance = draw()
  const square = chance * chance
  return Math.floor(keys * (square * square))
}

const placed = (caches: readonly string[], { placement }: NodeSelf["design"]) => {
  const all = placement === "modulo" ? modulo(caches) : rendezvous(caches)
  return (key: number): string => all.owner(String(key))
}

export const database = ({ design }: NodeSelf) =>
  serve(
    Database,
    Effect.gen(function* () {
      const draw = yield* dice
      const { queries: station } = yield* stations({
        queries: { workers, ...(design.overload === "shed" && { patience: patience / 2 }) },
      })
      let [found, refused, waited]: [(typeof Result.Type)[], number[], number] = [[], [], 0]
      return {
        exchange: Effect.fnUntraced(function* ({ queries }) {
          const { now, advance } = station.group
          const at = now()
          for (const [query, key] of queries) {
            station.join({
              at,
              work: 50 + 100 * draw(),
              begins: (begun) => {
                waited = Math.max(waited, begun - at)
              },
              ends: () => void found.push([query, key, rowOf(key)]),
              givesUp: () => void refused.push(query),
            })
          }
          advance()
          yield* record(Waited, { millis: Math.round(waited) })
          const answer = { found, refused }
          ;[found, refused, waited] = [[], [], 0]
          return answer
        }),
      }
    }),
  )

export const cache = ({ id, bootstrap, nodes, parameters, design }: NodeSelf) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const draw = yield* dice
      /** TTLs have jitter, so that entries that were stored together do not expire together. */
      const held = new Map<number, { readonly value: number; readonly until: number }>()
      const add = (key: number, value: number, at: number) =>
        void held.set(key, { value, until: at + ttl * (0.5 + draw()) })
      const get = (key: number, at: number): number | null => {
        const entry = held.get(key)
        return entry !== undefined && entry.until > at ? entry.value : null
      }
      const owner = placed(nodes.cache, design)
      // Pre-warm the cache at the start of a run, as if the site had been up for 3 TTLs.
      const booted = now()
      const isOwn = Array.from({ length: bootstrap ? keys : 0 }, (_, key) => owner(key) === id)
      for (let ago = bootstrap ? 3 * ttl : 0; ago > 0; ago -= 1000 / parameters.requests) {
        const key = popular(draw)
        if (isOwn[key] && get(key, booted - ago) === null) add(key, rowOf(key), booted - ago)
      }
      const snapshots = Effect.gen(function* () {
        const saved = yield* Saved
        for (const [key, entry] of saved.value) if (!held.has(key)) held.set(key, entry)
        for (;;) {
          yield* saved.set([...held].filter(([, { until }]) => until > now()))
          yield* Effect.sleep(saveEvery)
        }
      })
      const shown = yield* memory<string, string>("cache")
      let [asks, misses] = [0, 0]
      /** Updates the displayed number of entries and the hit rate of the last second. */
      const show = Effect.sync(() => {
        const at = now()
        for (const [key, { until }] of held) if (until <= at) held.delete(key)
        shown.set("entries", `${held.size}`)
        shown.set("hit rate", asks === 0 ? "nobody asked" : `${Math.round(100 * (1 - misses / asks))} %`)
        ;[asks, misses] = [0, 0]
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(show, Effect.sleep("1 second"))))
      // Load the snapshot in the background. Only a few requests miss before it is read.
      if (design.restart === "warm") yield* Effect.forkScoped(snapshots)
      return {
        look: ({ asked, found }) =>
          Effect.sync(() => {
            const at = now()
            for (const [key, value] of found) add(key, value, at)
            const values = asked.map((key) => get(key, at))
            asks += asked.length
            for (const value of values) if (value === null) misses++
            return values
          }),
      }
    }),
  )

/** A query in flight, and the times at which its clients started waiting. */
interface Flight {
  readonly key: number
  readonly waiting: number[]
}

/** A server's queries in flight. */
class Flights {
  readonly #all = new Map<number, Flight>()
  /** The last query for each key. */
  readonly #latest = new Map<number, number>()
  #made = 0

  /**
   * Registers a client that waits for a key. Returns the number of a new query, or undefined if it joins one in
   * flight.
   */
  join(key: number, at: number, isShared: boolean): number | undefined {
    const other = this.#all.get(this.#latest.get(key) ?? -1)
    // Do not join a query whose first client has timed out, because its response may never arrive.
    if (isShared && other !== undefined && at - (other.waiting[0] ?? 0) < patience) {
      other.waiting.push(at)
      return undefined
    }
    const number = ++this.#made
    this.#all.set(number, { key, waiting: [at] })
    this.#latest.set(key, number)
    return number
  }

  /**
   * Completes a query. Returns its key and the waiting times, in milliseconds, of the clients that have not timed
   * out.
   */
  land(number: number, at: number): { readonly key: number; readonly waited: readonly number[] } | undefined {
    const flight = this.#all.get(number)
    this.#all.delete(number)
    const waited = flight?.waiting.map((since) => at - since).filter((millis) => millis <= patience)
    return flight && { key: flight.key, waited: waited ?? [] }
  }
}

type Reply = (response: Effect.Effect<Found, Refused>) => void
const overloaded = Effect.suspend(() => Effect.fail(new Refused({ reason: "the database is overloaded" })))

export const web = ({ nodes, parameters, design }: NodeSelf) =>
  serve(
    Site,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const draw = yield* dice
      const { exchange } = client(Database, "db")
      const caches = nodes.cache.map((name) => ({ name, ...client(Cache, name), isAway: false }))
      const flights = new Flights()
      const rush = { key: keys, until: 0 }
      let [toStore, known]: [Pair[], string] = [[], ""]
      /** The `read` calls that join the next slice, and those that have missed and wait for a query, by key. */
      let readers = new Map<number, Reply[]>()
      const waiting = new Map<number, Reply[]>()
      const respond = (all: Map<number, Reply[]>, key: number, response: Effect.Effect<Found, Refused>): void => {
        for (const reply of all.get(key) ?? []) reply(response)
        all.delete(key)
      }

      /** Stores `found` in the caches, looks up `asked`, and returns the keys that miss. A cache that times out has none. */
      const look = Effect.fnUntraced(function* (
        asked: readonly number[],
        found: readonly Pair[],
        onHit: (key: number, value: number) => void,
      ) {
        const alive = caches.filter(({ isAway }) => !isAway)
        const names = alive.map(({ name }) => name)
        if (names.length === 0) return asked
        const owner = placed(names, design)
        if (names.join() !== known) {
          yield* record(Placed, { alive: names, owners: Array.from({ length: 100 }, (_, key) => owner(key)) })
        }
        known = names.join()
        const own = new Map(names.map((name) => [name, { asked: [] as number[], found: [] as Pair[] }]))
        for (const key of asked) own.get(owner(key))?.asked.push(key)
        for (const row of found) own.get(owner(row[0]))?.found.push(row)
        const missing = yield* Effect.forEach(
          alive,
          (each) => {
            const { name, look } = each
            const share = own.get(name) ?? { asked: [], found: [] }
            return Effect.match(look(share), {
              onSuccess: (values) =>
                share.asked.filter((key, nth) => {
                  const value = values[nth] ?? null
                  if (value !== null) onHit(key, value)
                  return value === null
                }),
              onFailure: () => {
                each.isAway = true
                return share.asked
              },
            })
          },
          { concurrency: "unbounded" },
        )
        return missing.flat()
      })

      const play = Effect.gen(function* () {
        const asked = Array.from({ length: Math.round((parameters.requests * slice) / 1000) }, () =>
          now() < rush.until ? rush.key : popular(draw),
        )
        const stored = toStore
        toStore = []
        const reading = readers
        readers = new Map()
        asked.push(...reading.keys())
        const missing = yield* look(asked, stored, (key, value) => {
          if (reading.has(key)) respond(reading, key, Effect.succeed({ value, hit: true }))
        })
        for (const [key, replies] of reading) waiting.set(key, [...(waiting.get(key) ?? []), ...replies])
        const queries: Pair[] = []
        for (const key of missing) {
          const query = flights.join(key, now(), design.miss === "single-flight")
          if (query !== undefined) queries.push([query, key])
        }
        const hits = asked.length - missing.length
        yield* record(Looked, { asked: asked.length, hits, queries: queries.length })
        const none = { found: [], refused: [] }
        const { found, refused } = yield* Effect.orElseSucceed(exchange({ queries }), () => none)
        const took: number[] = []
        for (let hit = 0; hit < hits; hit++) count(took, 0)
        let inTime = hits
        for (const [query, key, value] of found) {
          // Query numbers start again after a restart, so only the result itself says which key it is for.
          const flight = flights.land(query, now())
          const waited = flight?.key === key ? flight.waited : []
          if (waiting.has(key)) respond(waiting, key, Effect.succeed({ value, hit: false }))
          for (const millis of waited) count(took, millis)
          inTime += waited.length
          if (waited.length > 0 || design.late === "store") toStore.push([key, value])
        }
        for (const query of refused) {
          const key = flights.land(query, now())?.key
          if (key !== undefined && waiting.has(key)) respond(waiting, key, overloaded)
        }
        yield* record(Answered, { first: asked.length, again: 0, inTime, took })
      })
      /** A cache that timed out gets no requests until it responds to a probe. */
      const probe = Effect.gen(function* () {
        yield* Effect.sleep("1 second")
        for (const each of caches.filter(({ isAway }) => isAway)) {
          const answer = yield* Effect.option(each.look({ found: [], asked: [] }))
          each.isAway = answer._tag === "None"
        }
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.forkScoped(play), Effect.sleep(slice))))
      yield* Effect.forkScoped(Effect.forever(probe))
      return {
        rush: () =>
          Effect.sync(() => {
            rush.key++
            rush.until = now() + rushTime
          }),
        read: ({ key }) =>
          Effect.callback((reply: Reply) => void readers.set(key, [...(readers.get(key) ?? []), reply])),
      }
    }),
  )
