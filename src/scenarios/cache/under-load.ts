/** What a cache carries shows when it is lost. Each begins after ten seconds, and all is told of the seconds after. */
import { defaultStormOptions, defineStory, partOf } from "#run"
import { cacheLoad } from "#systems"

const part = partOf(cacheLoad)
const ends = { calmAt: 80_000, until: 83_000 }
const options = { ...defaultStormOptions, settleMillis: 40_000, operations: 3 }
const about = ["recovers-after-faults"]

/** A cache that comes back empty answers nothing, and the database gets all that it has answered (002:51). */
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

/** With modulo most keys move when one cache of ten is lost: nearly all entries are lost with it. */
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

/** A thousand requests a second for one key that is in no cache. */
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
