/** The definition of the `cache-load` system: its designs, parameters, nodes and metrics. */
import * as fc from "fast-check"
import { client, defineSystem, facts, labels, loadMetrics, maximum, percentage, sliceResults } from "#simulator/kit"
import { cacheNode, clientTimeoutMillis, database, Lookups, Site, webServer } from "./cache-tier.ts"
import { counterexamples } from "./counterexamples.ts"
import { invariants } from "./invariants.ts"

/** The cache hit rate in percent, from `from` to `until` (in milliseconds). */
const hitRate = (from: number, until = Number.POSITIVE_INFINITY) =>
  percentage(
    facts(Lookups)
      .filter((_, { time }) => from <= time && time < until)
      .map(({ hits, requests }) => [hits, requests]),
  )

export const cacheLoad = defineSystem({
  name: "cache-load",
  description: "Caches absorb most of 1,000 requests per second, in front of a database that can serve 300.",
  parameters: {
    caches: { description: "Number of cache nodes", min: 1, max: 10 },
    requests: { description: "Request rate, in requests per second", min: 700, max: 1000, default: 1000 },
  },
  designs: {
    overload: {
      description: "How long may a query wait for the database?",
      values: {
        shed: "The database sheds load: it rejects a query that has waited half the client's timeout.",
        queue: {
          description: "Queries wait for the database in an unbounded queue.",
          breaks: ["database-queue-stays-short"],
        },
      },
    },
    late: {
      description: "What happens to a result that arrives after its clients have timed out?",
      values: {
        store: "The web server caches a result even if its clients have timed out.",
        discard: "The web server discards a result if its clients have timed out.",
      },
    },
    miss: {
      description: "How many queries do concurrent misses for one key cause?",
      values: {
        "single-flight": "Concurrent misses for a key share one query (single flight).",
        each: "Every cache miss sends its own query to the database.",
      },
    },
    restart: {
      description: "What does a cache contain after a restart?",
      values: {
        empty: "The cache restarts empty (a cold start).",
        warm: "The cache restores a snapshot that it saves to disk every 5 s.",
      },
    },
    placement: {
      description: "How are keys assigned to cache nodes?",
      values: {
        rendezvous: "A key goes to the node with the highest hash of key and node (rendezvous hashing).",
        modulo: {
          description: "A key goes to the node given by its hash modulo the number of nodes.",
          breaks: ["other-caches-keep-their-keys"],
        },
      },
    },
  },
  pairs: [{ values: { overload: "queue", late: "discard" }, breaks: ["recovers-after-faults"] }],
  counterexamples,
  nodes: {
    db: database,
    cache: { count: "caches", program: cacheNode },
    web: webServer,
  },
  clients: 1,
  calls: Site,
  client: client(Site, "web", { timeout: clientTimeoutMillis }),
  arbitraries: {
    // Few keys, so that reads repeat: two that are almost always cached, and two that the load never requests.
    read: () => fc.record({ key: fc.constantFrom(0, 1, 9000, 9001) }),
  },
  weights: { read: 4 },
  invariants,
  metrics: {
    ...loadMetrics,
    // The web server generates this load itself, and records only its results.
    requests: sliceResults.map(({ first }) => first),
    "hits before 10 s": hitRate(0, 10_000),
    "hits until 12 s": hitRate(10_000, 12_000),
    "hits from 75 s on": hitRate(75_000),
    "most queries at once": maximum(facts(Lookups), ({ queries }) => queries, ""),
  },
  labels: labels(Site, {}, { read: ({ value, hit }) => `${value}, from the ${hit ? "cache" : "database"}` }),
  hasWork: true,
  tolerates: { drift: 100_000, jump: 10_000 },
})
