/** Scenarios that show how much load a cache absorbs, by removing it. Each incident starts after 10 s. */
import { defaultStormOptions, defineStory, partOf } from "#run"
import { cacheLoad } from "#systems"

const part = partOf(cacheLoad)
const ends = { calmAt: 80_000, until: 83_000 }
const options = { ...defaultStormOptions, settleMillis: 40_000, operations: 3 }
const about = ["recovers-after-faults"]

/** A cache that restarts empty misses on every key, so its whole load goes to the database (002:51). */
export const coldRestart = defineStory(
  {
    name: "cache/cold-restart",
    summary: "Cold cache: a cache restarts empty, and the database gets 5× the queries and never catches up.",
    parts: part({ design: { overload: "queue", late: "discard" } }),
    expects: "violated",
    about,
    opening: {
      at: 9_900_000,
      question: "cache1 restarts, and is empty. Can the database answer everybody?",
      selects: "cache1",
    },
  },
  { lines: [], faults: "bounce:cache1@10s", ...ends, calmAt: 11_000 },
  options,
)

/** With modulo hashing, the loss of 1 of 10 caches moves most keys, so nearly all entries miss. */
export const lostNode = defineStory(
  {
    name: "cache/lost-node",
    summary: "Modulo hashing: one of 10 cache nodes crashes, and most keys move to another node.",
    parts: part({ design: { placement: "modulo" }, parameters: { caches: 10 } }),
    expects: "violated",
    about: ["other-caches-keep-their-keys"],
    opening: { at: 9_900_000, question: "cache1 is lost. Do only its own keys move?", selects: "cache1" },
  },
  { lines: [], faults: "crash:cache1@10s", ...ends },
  options,
)

/** 1,000 requests per second for one uncached key. */
export const stampede = defineStory(
  {
    name: "cache/stampede",
    summary: "Cache stampede: all clients request one uncached key, and single flight lets them share a query.",
    parts: part(),
    expects: "holds",
    about,
    opening: { at: 9_900_000, question: "Everybody asks for one new key. How many queries reach db?", selects: "db" },
  },
  { lines: [{ at: 10_000, client: 1, call: { _tag: "rush" } }], ...ends },
  options,
)
