/** The scenarios of the `cache-eviction` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { cacheEviction } from "./index.ts"

/**
 * Users request popular keys. Then one client scans all keys repeatedly, at the same request rate as all users
 * together.
 */
const scanPollution = defineScenario({
  system: cacheEviction,
  name: "cache-eviction/scan-pollution",
  summary: "Cache pollution: a scan makes up 50 % of requests, and evicts the popular keys from an LRU cache.",
  design: { evict: "lru" },
  // Both clients have the same latency to the cache, so they have the same request rate.
  topology: { clients: ["east"] },
  expects: "violated",
  about: ["scans-do-not-flush-the-cache"],
  opening: {
    at: 280,
    question: "A batch job scans every key. Do the popular keys stay in the cache?",
    selects: "cache",
  },
  card: cards.scanPollution,
  script: {
    calls: [
      every(30, 100, (at) => ({ at, client: 1, call: { _tag: "browse" } })),
      every(60, 45, (at) => ({ at, client: 2, call: { _tag: "scan" } }), 300),
    ],
    calmAt: 3100,
    until: 4000,
  },
  storm: { parameters: [] },
})

/**
 * A client loops over 110 keys, and the cache holds 100. The least recently used key is always the next one
 * requested, so LRU never hits (CLOCK and LRU on loops: Jiang and Zhang, 2002).
 */
const lruThrashing = defineScenario({
  system: cacheEviction,
  name: "cache-eviction/lru-thrashing",
  summary: "LRU thrashing: a client loops over 110 keys, and a cache of 100 always evicts the next one needed.",
  design: { evict: "lru" },
  parameters: { keys: 110, room: 100 },
  about: ["size-stays-within-capacity"],
  opening: {
    at: 1,
    question: "A loop reads 110 keys, and the cache holds 100. How many reads hit?",
    selects: "cache",
  },
  card: cards.lruThrashing,
  script: {
    calls: [every(20, 200, (at) => ({ at, client: 1, call: { _tag: "scan" } }))],
    calmAt: 4100,
    until: 5000,
  },
  storm: { parameters: [] },
})

/** Random faults against a full cache. The matrix uses this scenario. */
const cacheEvictionStorm = defineScenario({
  system: cacheEviction,
  summary: "A full cache evicts entries under random faults.",
  script: {
    calls: [
      every(100, 30, (at) => ({ at, client: 1, call: { _tag: "browse" } })),
      { at: 1050, client: 2, call: { _tag: "scan" } },
    ],
    faults: "crash:cache@2600+100",
    calmAt: 3200,
    until: 10_000,
  },
  storm: { parameters: [] },
})

export const scenarios: readonly Scenario[] = [scanPollution, lruThrashing, cacheEvictionStorm]
