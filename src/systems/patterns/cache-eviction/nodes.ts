/** The cache node of `cache-eviction`, the workloads of its clients, and their messages. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { client, record, serve } from "#simulator/kit"
import { BoundedCache, type EvictionDesign } from "./eviction.ts"

/** The value that the origin has for a key. It never changes, and no two keys have the same value. */
export const originValue = (key: number): number => 100_000 + key

export const Hits = Schema.Struct({
  hits: Schema.Int,
  requests: Schema.Int,
  /** The hits of an ideal cache for the same requests. It holds the most popular keys that fit. */
  idealHits: Schema.Int,
  /**
   * One key of each batch and the value that the client received for it. Recording all values would make traces 100× larger.
   */
  samples: Schema.Array(Schema.Tuple([Schema.Int, Schema.NullOr(Schema.Int)])),
})

export const Site = RpcGroup.make(
  /** Requests many keys, by popularity. */
  Rpc.make("browse", { success: Hits }),
  /** Requests every key once. */
  Rpc.make("scan", { success: Hits }),
)

export const Cache = RpcGroup.make(
  /** Returns the value of each key and the number of hits. The cache loads a missing value from the origin (read-through). */
  Rpc.make("get", {
    payload: { keys: Schema.Array(Schema.Int) },
    success: Schema.Struct({ hits: Schema.Int, values: Schema.Array(Schema.Int) }),
  }),
)

/** What a request has done, and the number of entries after it. */
export const Lookups = Schema.TaggedStruct("Lookups", {
  keys: Schema.Array(Schema.Int),
  /** The result for each key. A number is the key that the cache has evicted to add this one. */
  results: Schema.Array(Schema.Union([Schema.Literals(["hit", "added", "not admitted"]), Schema.Int])),
  entries: Schema.Int,
  capacity: Schema.Int,
})

interface Config {
  readonly design: EvictionDesign
  readonly parameters: { readonly keys: number; readonly room: number }
}

/** A read-through cache. Its entries are in memory. */
export const cacheNode = ({ design, parameters: { room: capacity } }: Config) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const random = yield* Random.Random
      const cache = new BoundedCache(design, capacity, () => random.nextDoubleUnsafe())
      const read = (keys: readonly number[]) => {
        const results: (typeof Lookups.Type)["results"][number][] = []
        let hits = 0
        const values = keys.map((key) => {
          const cached = cache.get(key)
          const evicted = cached === undefined ? cache.fill(key, originValue(key)) : undefined
          if (cached !== undefined) hits++
          results.push(cached !== undefined ? "hit" : (evicted ?? (cache.has(key) ? "added" : "not admitted")))
          return cached ?? originValue(key)
        })
        return { results, hits, values }
      }
      return {
        get: Effect.fnUntraced(function* ({ keys }) {
          const { results, ...found } = read(keys)
          yield* record(Lookups, { keys, results, entries: cache.size, capacity })
          return found
        }),
      }
    }),
    { concurrency: 1 },
  )

/** The number of keys in one request to the cache. */
const batchSize = 100

/** The client. Each call requests many keys, in batches. */
export const workloads = ({ parameters: { keys, room: capacity } }: Config) => {
  const { get } = client(Cache, "cache")
  const request = Effect.fnUntraced(function* (requested: readonly number[]) {
    let hits = 0
    const samples: (typeof Hits.Type)["samples"][number][] = []
    for (let from = 0; from < requested.length; from += batchSize) {
      const keys = requested.slice(from, from + batchSize)
      const found = yield* get({ keys })
      hits += found.hits
      // Sample a different position in each batch, starting with the last.
      const index = keys.length - 1 - (samples.length % keys.length)
      samples.push([keys[index] as number, found.values[index] ?? null])
    }
    const idealHits = requested.filter((key) => key < capacity).length
    return { hits, requests: requested.length, idealHits, samples }
  })
  return {
    browse: Effect.fnUntraced(function* () {
      const random = yield* Random.Random
      // A power law: half of all requests are for a sixteenth of the keys.
      const popular = () => {
        const draw = random.nextDoubleUnsafe()
        return Math.floor(keys * draw * draw * draw * draw)
      }
      return yield* request(Array.from({ length: 2.5 * capacity }, popular))
    }),
    scan: () => request(Array.from({ length: keys }, (_, key) => key)),
  }
}
