/** The definition of the `cache-eviction` system: its designs, parameters, nodes and metrics. */
import { bars, defineSystem, facts, labelFor, labels, percentage, plural, successes } from "#simulator/kit"
import { invariants } from "./invariants.ts"
import { Cache, cacheNode, type Hits, Lookups, Site, workloads } from "./nodes.ts"

const designs = {
  evict: {
    description: "Which entry does a full cache evict?",
    values: {
      tinylfu:
        "A new key replaces the least recently used entry only if the new key is requested more often (TinyLFU).",
      lfu: "The cache evicts the least frequently used entry (LFU).",
      lru: {
        description: "The cache evicts the least recently used entry (LRU).",
        breaks: ["scans-do-not-flush-the-cache"],
      },
      fifo: { description: "The cache evicts the oldest entry (FIFO).", breaks: ["scans-do-not-flush-the-cache"] },
      random: { description: "The cache evicts a random entry.", breaks: ["scans-do-not-flush-the-cache"] },
    },
  },
} as const

const formatHits = ({ hits, requests }: typeof Hits.Type): string =>
  `${plural(hits, "hit")} in ${plural(requests, "request")}`

export const cacheEviction = defineSystem({
  name: "cache-eviction",
  description: "Popular keys and a full scan compete for a cache of limited capacity.",
  parameters: {
    keys: { description: "Number of distinct keys", min: 100, max: 10_000, default: 5000 },
    room: { description: "Capacity of the cache, in entries", min: 100, max: 10_000, default: 1000 },
  },
  designs,
  nodes: { cache: cacheNode },
  calls: Site,
  client: workloads,
  invariants,
  metrics: {
    "hit rate of popular keys": percentage(
      successes(Site, "browse").map(({ response }) => [response.hits, response.requests]),
    ),
    "hit rate of scans": percentage(successes(Site, "scan").map(({ response }) => [response.hits, response.requests])),
  },
  labels: [
    labels(
      Cache.merge(Site),
      { get: ({ keys }) => `get ${plural(keys.length, "key")}` },
      { get: ({ hits }) => plural(hits, "hit"), browse: formatHits, scan: formatHits },
    ),
    labelFor(
      Lookups,
      ({ results }) => `evicts ${plural(results.filter((each) => typeof each === "number").length, "key")}`,
    ),
  ],
  state: { occupancy: bars(facts(Lookups).map(({ entries, capacity }) => ({ entries: entries / capacity }))) },
  tolerates: { drift: 200_000, jump: 3_600_000 },
})
