/** The scenarios of the `shop` system. */
import { defineScenario, every, type Scenario } from "#run"
import { cache } from "#systems/cache"
import { cdn } from "#systems/cdn"
import { checkout } from "#systems/checkout"
import { earth, geodns } from "#systems/geodns"
import { projection } from "#systems/projection"
import { ring } from "#systems/ring"
import type { Topology } from "#world"
import * as cards from "./cards.ts"
import { shop } from "./index.ts"

const cities = ["new-york", "los-angeles", "london", "tokyo"] as const
const regions = ["us-east", "us-west", "eu-west", "ap-southeast"] as const

/** Each customer is in a city, with a last-mile latency of 10 ms. */
const worldwide: Partial<Topology> = { clients: cities, remote: [8000, 12_000], earth }

/** All zones of the backend systems are in us-east. Servers call them from their own regions. */
const usEast = earth.places["us-east"] as (typeof earth.places)[string]
const inUsEast: Partial<Topology> = {
  clients: regions,
  earth: { ...earth, places: { ...earth.places, east: usEast, west: usEast, north: usEast } },
}

const proxies = cities.length

/**
 * The articles' shop at full scale. GeoDNS routes customers in 4 cities to the nearest region. The server there
 * stores each order in a sharded store, publishes it through an outbox to a queue, and appends an event for a
 * projection. All data is in us-east, so an order from Tokyo takes several intercontinental round trips. Browsing
 * gets images from a local edge, and stock levels from a cache.
 */
const endToEnd = defineScenario({
  name: "shop/end-to-end",
  summary: "End to end: orders pass through GeoDNS, a server, a sharded store, a queue and a projection.",
  parts: {
    "": { system: shop, topology: worldwide },
    names: {
      system: geodns,
      parameters: {
        clients: 1,
        users: 0,
        probe: 1000,
        failures: 2,
        ttl: 3000,
        timeout: 1000,
        negative: 1000,
        warm: 2000,
      },
      topology: worldwide,
      proxies,
    },
    store: { system: ring, parameters: { clients: 1, shards: 2, spare: 1, keys: 8 }, topology: inUsEast, proxies },
    orders: { system: checkout, parameters: { clients: 1 }, topology: inUsEast, proxies },
    events: { system: projection, parameters: { clients: 1 }, topology: inUsEast, proxies },
    cdn: { system: cdn, parameters: { crowds: 0 }, topology: worldwide, proxies },
    cache: { system: cache, parameters: { clients: 1, caches: 1, servers: 1 }, topology: inUsEast, proxies },
  },
  expects: "holds",
  about: [
    "confirmed-orders-are-everywhere",
    "confirmed-orders-are-shown",
    "an-order-is-confirmed",
    "store.only-owners-store-keys",
    "orders.orders-settle",
    "events.views-converge",
  ],
  opening: { at: 2_400_000, question: "A customer in Tokyo places an order. Where does the time go?" },
  card: cards.endToEnd,
  script: {
    calls: [
      every(450, 14, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "order" } }), 900),
      every(450, 14, (at, nth) => ({ at, client: 1 + ((nth + 2) % 4), call: { _tag: "browse" } }), 1100),
    ],
    calmAt: 7500,
    until: 40_000,
  },
  // Keep the parameters fixed, because the composed systems already have many nodes.
  storm: { millis: 4000, operations: 24, faults: 6, settleMillis: 30_000, parameters: [] },
})

export const scenarios: readonly Scenario[] = [endToEnd]
