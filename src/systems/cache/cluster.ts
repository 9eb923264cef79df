/**
 * A web server's client for the cache cluster. It routes keys by rendezvous hashing and skips caches that timed out.
 */
import * as Effect from "effect/Effect"
import { client, monotonicClock } from "#kit"
import { rendezvous } from "#systems/ring/placement"
import type { CallTimeout, Network } from "#world"
import type { NodeSelf } from "./design.ts"
import { Cache, type Row } from "./protocol.ts"

/** How long a cache is skipped after a timeout, in milliseconds. */
const restsFor = 1000

const cacheAt = (name: string) => client(Cache, name)

export const clusterOf = Effect.fnUntraced(function* ({ nodes }: NodeSelf) {
  const now = yield* monotonicClock
  const caches = new Map(nodes.cache.map((name) => [name, cacheAt(name)]))
  const awayUntil = new Map<string, number>()
  /** Sends a request to the cache that owns the key. A timeout, or having no reachable cache, counts as a miss. */
  const ask = Effect.fnUntraced(function* <A>(
    key: string,
    question: (cache: ReturnType<typeof cacheAt>) => Effect.Effect<A, CallTimeout, Network>,
  ) {
    const there = nodes.cache.filter((name) => (awayUntil.get(name) ?? 0) <= now())
    const name = rendezvous(there).owner(key)
    const cache = caches.get(name)
    if (cache === undefined) return null
    return yield* Effect.catch(question(cache), () => {
      awayUntil.set(name, now() + restsFor)
      return Effect.succeed(null)
    })
  })
  return {
    get: (key: string) => ask(key, ({ get }) => get({ key })),
    set: (key: string, row: Row) => ask(key, ({ set }) => set({ key, row })),
    /** Invalidates a row that now has `version`. With null, it deletes the row unconditionally. */
    delete: (key: string, version: number | null) => ask(key, (cache) => cache.delete({ key, version })),
  }
})
