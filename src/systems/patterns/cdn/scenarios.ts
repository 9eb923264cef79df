/** The scenarios of the `cdn` system. */
import { defineScenario, every, type Scenario, type ScriptCall } from "#simulator/run"
import type { Topology } from "#simulator/world"
import { earth } from "#systems/geodns"
import * as cards from "./cards.ts"
import { cdn } from "./index.ts"

const cities = ["new-york", "los-angeles", "london", "tokyo"] as const

/**
 * Local latency is 10 ms one way. Cables are longer than the great-circle distance, so the latency per kilometer is
 * fitted to the round trips from Virginia: 70 ms to Los Angeles and 180 ms to Tokyo.
 */
const worldwide: Partial<Topology> = {
  local: [9, 11],
  remote: [9, 11],
  earth: { ...earth, microsPerKilometre: 7.4 },
  clients: [...cities, ...cities],
  sync: [1, 20],
}

/** A user in each city, and another one in Tokyo. */
const users = { newYork: 1, losAngeles: 2, london: 3, tokyo: 4, tokyo2: 8 } as const

const request = (
  at: number,
  user: keyof typeof users,
  _tag: string,
  payload: object = {},
): ScriptCall<typeof cdn.call.Type> => ({ at, client: users[user], call: { _tag, ...payload } })

const common = { system: cdn, topology: worldwide, storm: { operations: 200, parameters: [] } } as const

/**
 * An old page is in flight to an edge during a purge, and is cached afterwards. Users in Tokyo see it until its TTL
 * expires. The TTL is 20 s here; a real site may use 1 hour for pages and 30 days for images.
 */
const purgeRace = defineScenario({
  ...common,
  name: "cdn/purge-race",
  summary: "Purge race: an old page is in flight to an edge during a purge, and the edge caches it afterwards.",
  design: { purge: "delete" },
  parameters: { ttl: 20_000 },
  expects: "violated",
  about: ["purged-content-is-gone"],
  opening: {
    at: 850,
    question: "edge4 is purged while it fetches a page. Is the old page gone?",
    selects: "edge4",
  },
  card: cards.purgeRace,
  script: {
    calls: [
      request(910, "tokyo", "page"),
      request(1000, "newYork", "publish"),
      request(1100, "newYork", "purge"),
      every(1000, 29, (at) => request(at, "tokyo2", "page"), 1850),
    ],
    calmAt: 31_000,
    until: 32_000,
  },
})

/**
 * The query string carries the version of an asset. Only one origin has the new release. The other returns the old file
 * for the new URL, and the edge caches it.
 */
const staleOrigin = defineScenario({
  ...common,
  name: "cdn/stale-origin",
  summary: "Cache busting: an outdated origin serves the old logo for the new URL, and an edge caches it.",
  design: { assets: "query-version" },
  expects: "violated",
  about: ["urls-are-immutable"],
  opening: {
    at: 950,
    question: "origin2 gets a new logo later than origin1. Which logo does an edge cache?",
    selects: "origin2",
  },
  card: cards.staleOrigin,
  script: {
    calls: [request(1000, "newYork", "publish"), request(1200, "london", "page"), request(3000, "tokyo", "page")],
    calmAt: 10_000,
    until: 11_000,
  },
})

/** The cache key omits the user's session, so one user's personal page is cached for all users. */
const leakedPage = defineScenario({
  ...common,
  name: "cdn/leaked-page",
  summary: "Wrong cache key: an edge caches one user's account page and serves it to the next user.",
  design: { personal: "by-path" },
  expects: "violated",
  about: ["personal-pages-stay-private"],
  opening: {
    at: 950,
    question: "Ann and then Bob load /account through edge4. Whose page does Bob get?",
    selects: "edge4",
  },
  card: cards.leakedPage,
  script: {
    calls: [request(1000, "tokyo", "account"), request(2000, "tokyo2", "account")],
    calmAt: 3000,
    until: 4000,
  },
})

/**
 * Users fall back to the origin when the CDN is unreachable. The edges serve 95 % of all requests. Without them, an
 * origin gets 20× its usual load, which is 8× its capacity. After a 2 s outage, the last request waits for 15 s.
 */
const outage = defineScenario({
  ...common,
  name: "cdn/outage",
  summary: "CDN outage: the edges are unreachable for 2 s, and the fallback traffic overloads the origins.",
  design: { fallback: "origin" },
  parameters: { crowds: 4, load: 500 },
  expects: "violated",
  about: ["origin-is-not-overloaded"],
  opening: {
    at: 4900,
    question: "The CDN will be unreachable for 2 s. Can origin1 and origin2 take over?",
    selects: "origin1",
  },
  card: cards.outage,
  script: {
    calls: [every(1000, 28, (at) => request(at, "newYork", "page"), 1000)],
    faults: "cut:*->edge1@5s+2s,cut:*->edge2@5s+2s,cut:*->edge3@5s+2s,cut:*->edge4@5s+2s",
    calmAt: 30_000,
    until: 31_000,
  },
})

const image = { count: 1, connections: 1 }

/**
 * An edge cuts the latency in Tokyo from 180 ms to 20 ms, but only on a hit. The first user gets a cache miss, so only
 * the next user benefits.
 */
const coldEdge = defineScenario({
  ...common,
  name: "cdn/cold-edge",
  summary: "Cold cache: users in Tokyo load an image from a cold edge, a warm edge and the origin.",
  about: ["origin-is-not-overloaded"],
  opening: {
    at: 950,
    question: "edge4 in Tokyo has an empty cache. Does it speed up every request?",
    selects: "edge4",
  },
  card: cards.coldEdge,
  script: {
    calls: [
      request(1000, "tokyo", "images", { ...image, from: "edge" }),
      request(2000, "tokyo2", "images", { ...image, from: "edge" }),
      request(3000, "tokyo", "images", { ...image, from: "origin" }),
    ],
    calmAt: 4000,
    until: 5000,
  },
})

const images = { count: 50, from: "origin" }

/**
 * A user in Tokyo loads a page with 50 images. That takes 50 round trips only if the loads are serial, and a browser
 * opens 6 connections.
 */
const fiftyImages = defineScenario({
  ...common,
  name: "cdn/fifty-images",
  summary: "Round trips: a user in Tokyo loads 50 images without a CDN, serially and then over 6 connections.",
  about: ["origin-is-not-overloaded"],
  opening: {
    at: 950,
    question: "c4 in Tokyo loads 50 images from the US, one by one. How long does it take?",
    selects: "c4",
  },
  card: cards.fiftyImages,
  script: {
    calls: [
      request(1000, "tokyo", "images", { ...images, connections: 1 }),
      request(20_000, "tokyo", "images", { ...images, connections: 6 }),
    ],
    calmAt: 25_000,
    until: 26_000,
  },
})

/** Random faults against the correct edges and origins. The matrix uses this scenario. */
const cdnStorm = defineScenario({
  system: cdn,
  summary: "A CDN with 4 edges and 2 origins runs under random faults.",
  topology: worldwide,
  // Entries must be able to expire within a run.
  parameters: { crowds: 2, ttl: 1500 },
  script: {
    calls: [
      every(900, 4, (at) => request(at, "newYork", "publish"), 2000),
      every(900, 4, (at) => request(at, "losAngeles", "purge"), 2400),
      every(300, 12, (at) => request(at, "tokyo", "page"), 2100),
      every(300, 12, (at) => request(at, "tokyo2", "page"), 2200),
      every(700, 5, (at, nth) => request(at, nth % 2 === 0 ? "tokyo" : "london", "account"), 2000),
      // An open session repeats periodic calls for an hour, so these two are single calls.
      ...[2000, 2001].map((at) => request(at, "losAngeles", "images", { count: 2, connections: 2, from: "edge" })),
    ],
    // The background traffic is checked only between its startup, which takes 2 s, and the first fault.
    faults:
      "latency:origin2->edge4=300ms@2300+900,crash:edge3@3s+600,slow-cpu:origin1=5x@3500+800,cut:c8->edge4@4s+900",
    calmAt: 6000,
    until: 11_000,
  },
  // No invariant needs a long recovery phase.
  storm: { operations: 200, settleMillis: 5000, parameters: ["load"] },
})

export const scenarios: readonly Scenario[] = [
  purgeRace,
  staleOrigin,
  leakedPage,
  outage,
  coldEdge,
  fiftyImages,
  cdnStorm,
]
