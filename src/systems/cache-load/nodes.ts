/** Web servers that ask caches first, the caches, and a database that could answer three requests in ten. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Answered, chanceOf, client, count, durable, memory, monotonicClock, record, serve, stations } from "#kit"
import { modulo, rendezvous } from "#systems/ring/placement"
import { join } from "#world"

/** The requests of so many milliseconds are one message. */
const slice = 50
/** How many milliseconds a client waits, and an entry lives on average. */
export const patience = 1000
const ttl = 30_000
const keys = 5000
/** Queries that the database works on at a time. Each takes 50 to 150 ms: three hundred a second. */
const workers = 30
/** How long everybody asks for the same new key, in milliseconds. */
const rushTime = 1000

const Keys = Schema.Array(Schema.Int)
export const Site = RpcGroup.make(
  /** For a second everybody asks for one key that is new. */
  Rpc.make("rush"),
)
const Cache = RpcGroup.make(
  /** Stores what was found, and says which of the keys that are asked for are missing. */
  Rpc.make("look", { payload: { found: Keys, asked: Keys }, success: Keys }),
)
const Queries = Schema.Array(Schema.Int)
const Database = RpcGroup.make(
  /** Takes queries by their numbers, and says which have ended since it was asked last. */
  Rpc.make("exchange", {
    payload: { queries: Queries },
    success: Schema.Struct({ found: Queries, refused: Queries }),
  }),
)

/** For how many milliseconds a query has waited at most that began in this slice. */
export const Waited = Schema.TaggedStruct("Waited", { millis: Schema.Int })
/** What became of the requests of a slice. */
export const Looked = Schema.TaggedStruct("Looked", { asked: Schema.Int, hits: Schema.Int, queries: Schema.Int })
/** Which caches answer, and which of them has each of the first hundred keys. */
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

/** What a cache holds, and until when. It is saved every so often. */
const Saved = durable("/held", Schema.Array(Schema.Tuple([Schema.Int, Schema.Finite])), [])
const saveEvery = "5 seconds"

/** Many numbers from 0 to 1 for one draw. */
const dice = Effect.map(Random.nextInt, (seed) => {
  let drawn = 0
  return () => chanceOf(join(seed, drawn++))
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
      let [found, refused, waited]: [number[], number[], number] = [[], [], 0]
      return {
        exchange: Effect.fnUntraced(function* ({ queries }) {
          const { now, advance } = station.group
          const at = now()
          for (const query of queries) {
            station.join({
              at,
              work: 50 + 100 * draw(),
              begins: (begun) => {
                waited = Math.max(waited, begun - at)
              },
              ends: () => void found.push(query),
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
      /** Until when a key is held. Those that came together do not go together. */
      const held = new Map<number, number>()
      const add = (key: number, at: number) => void held.set(key, at + ttl * (0.5 + draw()))
      const has = (key: number, at: number) => (held.get(key) ?? Number.NEGATIVE_INFINITY) > at
      const owner = placed(nodes.cache, design)
      // When a run begins, the site has been there for a while.
      const booted = now()
      const isOwn = Array.from({ length: bootstrap ? keys : 0 }, (_, key) => owner(key) === id)
      for (let ago = bootstrap ? 3 * ttl : 0; ago > 0; ago -= 1000 / parameters.requests) {
        const key = popular(draw)
        if (isOwn[key] && !has(key, booted - ago)) add(key, booted - ago)
      }
      const snapshots = Effect.gen(function* () {
        const saved = yield* Saved
        for (const [key, until] of saved.value) if (!held.has(key)) held.set(key, until)
        for (;;) {
          yield* saved.set([...held].filter(([, until]) => until > now()))
          yield* Effect.sleep(saveEvery)
        }
      })
      const shown = yield* memory<string, string>("cache")
      let [asks, misses] = [0, 0]
      /** What it has, and how much of what it was asked for in the last second it had. */
      const show = Effect.sync(() => {
        const at = now()
        for (const [key, until] of held) if (until <= at) held.delete(key)
        shown.set("entries", `${held.size}`)
        shown.set("hit rate", asks === 0 ? "nobody asked" : `${Math.round(100 * (1 - misses / asks))} %`)
        ;[asks, misses] = [0, 0]
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(show, Effect.sleep("1 second"))))
      // Nobody waits for the disk: until it has been read there are few misses.
      if (design.restart === "warm") yield* Effect.forkScoped(snapshots)
      return {
        look: ({ asked, found }) =>
          Effect.sync(() => {
            for (const key of found) add(key, now())
            const missing = asked.filter((key) => !has(key, now()))
            asks += asked.length
            misses += missing.length
            return missing
          }),
      }
    }),
  )

/** A query on its way, and since when clients wait for it. */
interface Flight {
  readonly key: number
  readonly waiting: number[]
}

/** The queries of a server. */
class Flights {
  readonly #all = new Map<number, Flight>()
  /** The last query for each key. */
  readonly #latest = new Map<number, number>()
  #made = 0

  /** A client waits for a key. Returns the number of a new query, unless it can wait for the one of somebody else. */
  join(key: number, at: number, isShared: boolean): number | undefined {
    const other = this.#all.get(this.#latest.get(key) ?? -1)
    // Once the first client has left, nobody knows whether an answer will ever come.
    if (isShared && other !== undefined && at - (other.waiting[0] ?? 0) < patience) {
      other.waiting.push(at)
      return undefined
    }
    const number = ++this.#made
    this.#all.set(number, { key, waiting: [at] })
    this.#latest.set(key, number)
    return number
  }

  /** A query has ended: for which key, and how long those have waited who still do, in milliseconds. */
  land(number: number, at: number): { readonly key: number; readonly waited: readonly number[] } | undefined {
    const flight = this.#all.get(number)
    this.#all.delete(number)
    const waited = flight?.waiting.map((since) => at - since).filter((millis) => millis <= patience)
    return flight && { key: flight.key, waited: waited ?? [] }
  }
}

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
      let [toStore, known]: [number[], number] = [[], 0]

      /** Hands what was found to the caches, and asks them. Whoever does not answer has nothing. */
      const look = Effect.fnUntraced(function* (asked: readonly number[], found: readonly number[]) {
        const alive = caches.filter(({ isAway }) => !isAway)
        const names = alive.map(({ name }) => name)
        if (names.length === 0) return asked
        const owner = placed(names, design)
        if (names.length !== known) {
          yield* record(Placed, { alive: names, owners: Array.from({ length: 100 }, (_, key) => owner(key)) })
        }
        known = names.length
        const own = new Map(names.map((name) => [name, { asked: [] as number[], found: [] as number[] }]))
        for (const key of asked) own.get(owner(key))?.asked.push(key)
        for (const key of found) own.get(owner(key))?.found.push(key)
        const missing = yield* Effect.forEach(
          alive,
          (each) => {
            const { name, look } = each
            const share = own.get(name) ?? { asked: [], found: [] }
            return Effect.catch(look(share), () => {
              each.isAway = true
              return Effect.succeed(share.asked)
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
        const missing = yield* look(asked, stored)
        const queries = missing.flatMap((key) => flights.join(key, now(), design.miss === "single-flight") ?? [])
        const hits = asked.length - missing.length
        yield* record(Looked, { asked: asked.length, hits, queries: queries.length })
        const none = { found: [], refused: [] }
        const { found, refused } = yield* Effect.orElseSucceed(exchange({ queries }), () => none)
        const took: number[] = []
        for (let hit = 0; hit < hits; hit++) count(took, 0)
        let inTime = hits
        for (const query of found) {
          const { key, waited } = flights.land(query, now()) ?? { key: 0, waited: [] }
          for (const millis of waited) count(took, millis)
          inTime += waited.length
          if (waited.length > 0 || design.late === "store") toStore.push(key)
        }
        for (const query of refused) flights.land(query, now())
        yield* record(Answered, { first: asked.length, again: 0, inTime, took })
      })
      /** A cache that did not answer is asked for nothing until it does. */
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
      }
    }),
  )
