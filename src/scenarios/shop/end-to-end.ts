/**
 * The shop of the articles, grown up: people in four cities find it by a name that leads to the nearest region; the server
 * there keeps what they order in a sharded store, sends it through an outbox to a queue, and writes an event that a view is
 * made of. All data live in us-east, so whoever orders from Tokyo waits for half the earth, several times. Whoever only looks has
 * pictures from an edge in their city, and the stock from a cache.
 */

import { defineStory, every, partOf } from "#run"
import { cache, cdn, checkout, earth, geodns, projection, ring, shop } from "#systems"
import type { Topology } from "#world"

const cities = ["new-york", "los-angeles", "london", "tokyo"] as const
const regions = ["us-east", "us-west", "eu-west", "ap-southeast"] as const

/** Each customer lives in a city; the last mile takes ten milliseconds. */
const overEarth: Partial<Topology> = { clients: cities, remote: [8000, 12_000], earth }

/** The rooms of the data centre in which everything is kept; servers ask for it from their own regions. */
const home = earth.places["us-east"] as (typeof earth.places)[string]
const inOnePlace: Partial<Topology> = {
  clients: regions,
  earth: { ...earth, places: { ...earth.places, east: home, west: home, north: home } },
}

const proxies = cities.length

export const endToEnd = defineStory(
  {
    name: "shop/end-to-end",
    aliases: ["shop/grown-up"],
    summary: "End to end: orders pass through GeoDNS, a server, a sharded store, a queue and a projection.",
    parts: {
      "": partOf(shop)({ topology: overEarth }),
      names: {
        ...partOf(geodns)({
          parameters: {
            clients: 1,
            users: 0,
            probe: 1000,
            failures: 2,
            ttl: 3000,
            patience: 1000,
            negative: 1000,
            warm: 2000,
          },
          topology: overEarth,
        }),
        proxies,
      },
      store: {
        ...partOf(ring)({ parameters: { clients: 1, shards: 2, spare: 1, keys: 8 }, topology: inOnePlace }),
        proxies,
      },
      orders: { ...partOf(checkout)({ parameters: { clients: 1 }, topology: inOnePlace }), proxies },
      events: { ...partOf(projection)({ parameters: { clients: 1 }, topology: inOnePlace }), proxies },
      cdn: { ...partOf(cdn)({ parameters: { crowds: 0 }, topology: overEarth }), proxies },
      cache: { ...partOf(cache)({ parameters: { clients: 1, caches: 1, servers: 1 }, topology: inOnePlace }), proxies },
    },
    expects: "holds",
    about: [
      "confirmed-orders-are-everywhere",
      "confirmed-orders-are-shown",
      "an-order-comes-back",
      "store.one-holder-afterwards",
      "orders.orders-settle",
      "events.views-converge",
    ],
    opening: { at: 2_400_000, question: "Press 2, then e. Where has the last order been?" },
  },
  {
    lines: [
      every(450, 14, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "order" } }), 900),
      every(450, 14, (at, nth) => ({ at, client: 1 + ((nth + 2) % 4), call: { _tag: "browse" } }), 1100),
    ],
    calmAt: 7500,
    until: 40_000,
  },
  // Sizes stay: five systems are a large cast as they are.
  { millis: 4000, operations: 24, faults: 6, settleMillis: 30_000, parameters: [] },
)
