/** The definition of the `shop` system: its parameters, designs, nodes, labels and metrics. */

import { defineSystem, gauge, labels, successes } from "#kit"
import { everyRegion } from "#systems/geodns"
import { browser, Shop, webServer } from "./api-composition.ts"
import { invariants } from "./invariants.ts"

/** The mean latency that a cache hit saves compared with a miss, in milliseconds. */
const latencySaved = (what: "image" | "stock") =>
  gauge(
    successes(Shop, "browse").mapAccum(
      () => ({ misses: new Map<string, number>(), saved: 0, hits: 0 }),
      (state, { response }, { node }) => {
        const { cache, millis } = response[what]
        const before = state.misses.get(node)
        if (cache === "miss") state.misses.set(node, millis)
        if (cache === "miss" || before === undefined) return [state, []]
        state.saved += before - millis
        state.hits++
        return [state, [state.saved / state.hits]]
      },
    ),
    Math.round,
    "ms",
  )

export const shop = defineSystem({
  name: "shop",
  description: "A web shop combines GeoDNS, a CDN, a cache, a sharded store, a queue and a CQRS projection.",
  parameters: {
    clients: { description: "Number of customers, one in each city", min: 1, max: 4, default: 4 },
    servers: { description: "Number of regions with a web server", min: 3, max: 4, default: 4 },
  },
  clients: "clients",
  designs: {
    confirm: {
      description: "When does the server confirm an order?",
      values: {
        "when-done": "The server confirms an order once the store, the queue and the event log have all saved it.",
        "at-once": {
          description:
            "The server confirms an order once the store has saved it, before the queue and the event log have it.",
          breaks: ["confirmed-orders-are-everywhere", "confirmed-orders-are-shown"],
        },
      },
    },
    page: {
      description: "Which session reads the view for the confirmation page?",
      values: {
        "same-session": {
          description: "The session that wrote the order's event also reads the view (read-your-writes).",
        },
        "other-session": {
          description: "Another server's session reads the view, which may not include the order yet.",
          breaks: ["confirmed-orders-are-shown"],
        },
      },
    },
  },
  nodes: {
    web: { count: "servers", region: (nth) => everyRegion[nth]?.name ?? "", program: (context) => webServer(context) },
  },
  calls: Shop,
  client: (context) => browser(context),
  invariants,
  metrics: { "latency saved by the CDN": latencySaved("image"), "latency saved by the cache": latencySaved("stock") },
  labels: labels(
    Shop,
    {},
    {
      order: ({ region }) => `placed in ${region}`,
      browse: ({ image, stock }) => `image ${image.cache} ${image.millis} ms, stock ${stock.cache} ${stock.millis} ms`,
    },
  ),
  // Servers are stateless, so all of them may be down or lose their disks.
  tolerates: { damaged: 4, damages: ["wipe", "rot", "misdirect", "lie"], drift: 100_000, jump: 3_600_000_000 },
})
