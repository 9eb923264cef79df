/** The nodes of the CDN: the origins, an edge cache in each city, and the background traffic of each city. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import { client, crowd, durable, memory, monotonicClock, record, type Served, serve, stations, users, work } from "#kit"
import { type Answer, Edge, fileAt, Load, logoUrl, NotFound, Origin } from "./protocol.ts"

/** A worker's time per page at full speed, in milliseconds. An origin renders 120 pages per second. */
const pageTime = 200
const workers = 24
/** How many pages an origin renders per second. */
export const originCapacity = (workers * 1000) / pageTime

/** The user's timeout, in milliseconds. */
export const userTimeout = 1000
/** The length of a cohort, in milliseconds. Its response is sent once all its requests have finished or timed out. */
const slice = 200
const originTimeout = slice + userTimeout + 350
const edgeTimeout = originTimeout + 150

/** The configuration that a node receives. */
interface Node {
  readonly index: number
  readonly nodes: { readonly origin: readonly string[]; readonly edge: readonly string[] }
  readonly design: {
    readonly purge: "epoch" | "delete"
    readonly assets: "content-hash" | "hash-only" | "query-version"
    readonly personal: "per-user" | "no-store" | "by-path"
    readonly fallback: "serve-stale" | "origin"
  }
  readonly parameters: { readonly ttl: number; readonly hits: number; readonly load: number }
}

/** Creates a cache that keeps responses until they expire or are purged. */
const openCache = Effect.fnUntraced(function* ({ design, parameters: { ttl } }: Node) {
  const now = yield* monotonicClock
  const cached = yield* memory<string, { readonly answer: Answer; readonly until: number }>(
    "cached",
    ({ answer }) => answer.text,
  )
  let purges = 0
  /** The cache key of a request, or undefined if the response must not be cached. */
  const keyOf = (url: string, user: string) => {
    if (url !== "/account") return url
    return { "per-user": `${url} of ${user}`, "no-store": undefined, "by-path": url }[design.personal]
  }
  return {
    get: Effect.fnUntraced(function* <E, R>(url: string, user: string, fetch: Effect.Effect<Answer, E, R>) {
      const key = keyOf(url, user)
      if (key === undefined) return yield* fetch
      const known = cached.get(key)
      if (known !== undefined && now() < known.until) return { ...known.answer, cache: "hit" as const }
      const before = purges
      // A response ages from the time of its request (RFC 9111), so a slow fetch does not extend the TTL.
      const until = now() + ttl
      const answer = yield* fetch
      // Do not cache a response that was requested before a purge, because it may be the purged content.
      if (design.purge === "delete" || purges === before) cached.set(key, { answer, until })
      return answer
    }),
    purge: () =>
      Effect.sync(() => {
        purges++
        cached.clear()
      }),
  }
})

export const edge = (self: Node) =>
  serve(
    Edge,
    Effect.gen(function* () {
      const cache = yield* openCache(self)
      const origins = self.nodes.origin.map((node) => ({
        ...client(Origin, node, { timeout: userTimeout }),
        cohort: client(Origin, node, { timeout: originTimeout }).cohort,
      }))
      let asked = self.index
      const next = Effect.sync(() => origins[asked++ % origins.length] as (typeof origins)[number])
      return {
        get: (request) => {
          const fetch = Effect.flatMap(next, ({ get }) => get(request))
          return cache.get(request.url, request.user, fetch)
        },
        purge: cache.purge,
        cohort: Effect.fnUntraced(function* ({ size, ...more }) {
          const missed = Math.floor((size * (100 - self.parameters.hits)) / 100 + (yield* Random.next))
          const hits = size - missed
          const nobody: Served = { inTime: 0, took: [] }
          const fetch = Effect.flatMap(next, ({ cohort }) => cohort({ size: missed, ...more }))
          const { inTime, took } = missed === 0 ? nobody : yield* Effect.orElseSucceed(fetch, () => nobody)
          return { inTime: hits + inTime, took: [hits + (took[0] ?? 0), ...took.slice(1)] }
        }),
      }
    }),
  )

export const origin = (self: Node) =>
  serve(
    Origin,
    Effect.gen(function* () {
      const { design, nodes, parameters } = self
      const site = yield* durable("/site", Schema.Struct({ files: Schema.Int, pages: Schema.Int }), {
        files: 1,
        pages: 1,
      })
      const isCareful = design.fallback === "serve-stale"
      const copies = yield* openCache(self)
      const open = yield* stations({ pages: { workers, ...(isCareful && { patience: userTimeout / 2 }) } })

      const idle = { edges: 0, users: 0 }
      let load = idle
      const tell = Effect.suspend(() => {
        const last = load
        load = idle
        return record(Load, { ...last, waited: Math.round(open.pages.peak().waited) })
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep("1 second"), tell)))
      /**
       * Counts requests, and returns whether to serve them from cached copies. Only requests that bypass the CDN are.
       */
      const getsCopies = (from: string, requests: number) => {
        const by = nodes.edge.includes(from) ? "edges" : "users"
        load = { ...load, [by]: load[by] + requests }
        return by === "users" && isCareful
      }

      const answer = Effect.fnUntraced(function* (url: string, user: string) {
        const { files, pages } = site.value
        if (url.includes(".")) return fileAt(url, files) ?? (yield* new NotFound({ url }))
        // The page shows the release that was current when the request arrived.
        yield* work(open.pages, pageTime)
        return {
          release: pages,
          text: url === "/account" ? user : logoUrl(design.assets, pages),
          cache: "miss" as const,
        }
      })
      return {
        get: ({ url, user }, { from }) =>
          getsCopies(from, 1) ? copies.get(url, user, answer(url, user)) : answer(url, user),
        purge: copies.purge,
        latest: () => Effect.sync(() => site.value.files),
        put: ({ release, what }) =>
          Effect.asVoid(site.update((has) => ({ ...has, [what]: Math.max(has[what], release) }))),
        cohort: (cohort, { from }) => {
          const hits = getsCopies(from, cohort.size) ? parameters.hits / 100 : 0
          return crowd(open.pages, cohort, ({ at, chance, served }) => {
            if (chance < hits) return served(at)
            open.pages.join({ at, work: pageTime, ends: served })
          })
        },
      }
    }),
  )

/** The background traffic of a city. Requests fall back to an origin when the edge times out. */
export const crowds = ({ index, nodes, parameters }: Node) => {
  const near = client(Edge, nodes.edge[index % nodes.edge.length], { timeout: edgeTimeout })
  const far = client(Origin, nodes.origin[index % nodes.origin.length], { timeout: originTimeout })
  return users({
    rate: parameters.load,
    retry: "never",
    slice,
    timeout: userTimeout,
    ask: (cohort) => Effect.catchTag(near.cohort(cohort), "CallTimeout", () => far.cohort(cohort)),
  })
}
