/** The scenarios of the `cache-load` system. Each incident starts after 10 s. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { cacheLoad } from "./index.ts"

const duration = { calmAt: 80_000, until: 83_000 }
const stormOptions = { settleMillis: 40_000, operations: 3 }
const about = ["recovers-after-faults"]

/** A cache that restarts empty misses on every key, so its whole load goes to the database. */
const coldRestart = defineScenario({
  system: cacheLoad,
  name: "cache-load/cold-restart",
  summary: "Cold cache: a cache restarts empty, and the database gets 5× the queries and never catches up.",
  design: { overload: "queue", late: "discard" },
  expects: "violated",
  about,
  opening: {
    at: 9900,
    question: "cache1 restarts empty under full load. Does it warm up again?",
    selects: "cache1",
  },
  card: cards.coldRestart,
  script: { calls: [], faults: "bounce:cache1@10s", ...duration, calmAt: 11_000 },
  storm: stormOptions,
})

/** With modulo hashing, the loss of 1 of 10 caches moves most keys, so nearly all entries miss. */
const lostNode = defineScenario({
  system: cacheLoad,
  name: "cache-load/lost-node",
  summary: "Modulo hashing: one of 10 cache nodes crashes, and most keys move to another node.",
  design: { placement: "modulo" },
  parameters: { caches: 10 },
  expects: "violated",
  about: ["other-caches-keep-their-keys"],
  opening: {
    at: 9900,
    question: "cache1, one of 10 cache nodes, crashes. Do only its own keys move?",
    selects: "cache1",
  },
  card: cards.lostNode,
  script: { calls: [], faults: "crash:cache1@10s", ...duration },
  storm: stormOptions,
})

/** For 1 s, all 1,000 requests per second are for one uncached key. */
const stampede = defineScenario({
  system: cacheLoad,
  name: "cache-load/stampede",
  summary: "Cache stampede: all clients request one uncached key, and single flight lets them share a query.",
  expects: "holds",
  about,
  opening: { at: 9900, question: "All users request one uncached key. How many queries reach db?", selects: "db" },
  card: cards.stampede,
  script: { calls: [{ at: 10_000, client: 1, call: { _tag: "rush" } }], ...duration },
  storm: stormOptions,
})

/** Random faults against caches under load. The matrix uses this scenario. */
const cacheLoadStorm = defineScenario({
  system: cacheLoad,
  summary: "Caches protect a database from heavy load under random faults.",
  // Keys can move only if there is a second cache.
  parameters: { caches: 2 },
  script: {
    calls: [
      // A key that the load never requests misses and then hits.
      every(300, 2, (at) => ({ at, client: 1, call: { _tag: "read", key: 9000 } }), 50),
      { at: 500, client: 1, call: { _tag: "rush" } },
      every(700, 6, (at, nth) => ({ at, client: 1, call: { _tag: "read", key: nth % 2 } }), 800),
    ],
    faults: "crash:cache1@1s+500,slow-cpu:db=5x@3s+1s",
    calmAt: 5000,
    until: 30_000,
  },
  storm: { operations: 15, settleMillis: 22_000 },
})

export const scenarios: readonly Scenario[] = [coldRestart, lostNode, stampede, cacheLoadStorm]
