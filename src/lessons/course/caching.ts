/** The lessons of the chapter "Caching". */
import { formatDuration } from "#simulator/run"
import { type Chapter, invariantOf, type Lesson, outcome, readMetric, recorded } from "../lesson.ts"

/** The 6 interleavings of the puzzle's steps, in the order in which the scenario's clients produce them. */
const interleavings = ["cadb", "cdab", "cdba", "dcab", "dcba", "dbca"]

export const cacheAside: Lesson = {
  name: "cache-aside",
  title: "Cache invalidation: a race between 2 clients",
  concepts: {
    "cache-aside": "After a cache miss, the application reads the database, and stores the row in the cache itself.",
    invalidation: "After a write, the application deletes the cached copy, so that the next read fetches the new row.",
  },
  intro:
    "An application uses cache1 in front of db. A reader misses the cache, reads a row and caches it. At the same time, a writer updates that row and deletes the cache entry.",
  scenario: "cache/stale-fill",
  rule: { kind: "liveness", text: "In the end, the cache has no old row.", invariant: "no-stale-entry-remains" },
  questions: [
    {
      prompt: "On slow links, these 4 steps can interleave in any order. Can the old row stay in the cache?",
      at: "1.4s",
      reveal: { at: "1.7s", marks: "stale" },
      measure: outcome("no-stale-entry-remains", "an old row stays in the cache", "no old row stays in the cache"),
      answers: [
        { text: "yes", value: 1, because: "a row that is read before the write can be cached after the invalidation" },
        {
          text: "no, the writer deletes it",
          value: 0,
          rightIf: { design: { fill: "versioned" } },
          because: "if the cache refuses a row that is older than the last invalidation",
        },
      ],
    },
  ],
  challenge: {
    goal: "Put the 4 steps in the order that leaves the old row in the cache.",
    on: {},
    pieces: [
      "the reader caches the row",
      "the writer deletes the entry",
      "the reader reads db",
      "the writer updates db",
    ],
    evaluate: (chosen, result) => {
      if (chosen.length < 4) return { value: 0, text: "Choose all 4 steps." }
      const player = interleavings.indexOf(chosen.map((nth) => "abcd"[nth]).join(""))
      if (player < 0) return { value: 0, text: "Each client uses db first, and the cache afterwards." }
      const { violation } = invariantOf(result, "no-stale-entry-remains")
      return violation?.because.includes(`score/${player} =`) === true
        ? { value: 1, text: "The old row stays in the cache." }
        : { value: 0, text: "The cache ends up empty or with the new row." }
    },
    par: "cdba",
    hints: [
      "The reader must see the row before it changes.",
      "The invalidation must come too early to remove the old row.",
    ],
  },
  repairs: [
    {
      text: "version each row, and invalidate from db's change feed",
      because: "The change feed gives the cache the new version, so it ignores the older row.",
      design: { fill: "versioned", update: "change-feed" },
    },
    {
      text: "invalidate the entry before the write instead of after it",
      because: "The reader can still cache the old row after the deletion.",
      design: { update: "delete-before" },
    },
    {
      text: "write the new row to both db and the cache (a dual write)",
      because: "The reader's old row can still arrive last.",
      design: { update: "dual-write" },
    },
  ],
  trials: [{ text: "a read overlaps a write" }],
  takeaway:
    "In cache-aside, a slow read can undo an invalidation, so the cache must reject a row that is older than the last write.",
  example:
    "Facebook's memcache gives the client a lease on each miss. A delete cancels the lease, so the cache refuses the late, stale value.",
  read: "Nishtala et al., Scaling Memcache at Facebook (2013)",
  file: "src/systems/patterns/cache/cache-aside.ts",
  notes: [
    "Act it out with 2 people and 4 steps.",
    "5 of the 6 orders are harmless, so a test rarely meets the sixth.",
    "The order is: read, update, delete, cache.",
  ],
}

export const coldCache: Lesson = {
  name: "cold-cache",
  title: "Cold cache: a restart under full load",
  concepts: {
    "cold cache": "A cache that has just started is empty, so every request for it goes to the database.",
    "load shedding": "An overloaded server rejects the requests that it cannot finish in time, and finishes the rest.",
  },
  intro:
    "The server web gets 1,000 requests per second, and cache1 serves 87 % of them. db can run 300 queries per second. After 1 s, a request times out, and its result is not cached.",
  scenario: "cache-load/cold-restart",
  rule: { kind: "liveness", text: "The site recovers after the faults stop.", invariant: "recovers-after-faults" },
  questions: [
    {
      prompt: "cache1 restarts now, and is empty. When do requests stop failing?",
      at: "10s",
      reveal: { at: "59s", marks: "441 of 1050 requests" },
      measure: readMetric(
        "late until",
        (seconds) => {
          if (seconds < 1) return "no request fails"
          return seconds < 60 ? `requests fail until ${Math.round(seconds)} s` : "requests keep failing"
        },
        10,
      ),
      answers: [
        {
          text: "at once",
          value: 10,
          rightIf: { design: { restart: "warm" } },
          because: "if the cache restores a snapshot from its disk",
        },
        {
          text: "after about 5 s",
          value: 15,
          rightIf: { design: { overload: "shed" } },
          because: "if db rejects the queries that have waited too long",
        },
        {
          text: "never",
          value: 83,
          because: "db's queue is so long that its results come too late to be cached, so the misses continue",
        },
      ],
    },
  ],
  challenge: {
    setting: "Faults must come in the first 11 s.",
    on: { faults: "none" },
    moments: {
      "9s": "cache1 is warm, and serves most of the requests.",
      "10s": "You can inject faults for 1 more second.",
    },
    until: "31s",
    whyMissed: (result) => {
      const millis = Math.max(
        0,
        ...recorded<{ readonly millis: number }>(result, "QueueDelay").map(({ millis }) => millis),
      )
      return `db drained its queue, in which queries waited up to ${formatDuration(1000 * millis)}`
    },
    control: { when: "with load shedding", design: { overload: "shed" } },
    par: "crash:cache1@9s+1s",
    hints: [
      "Which node loses its contents in a crash?",
      "Crash cache1 between 8 s and 9.5 s, and restart it between 9.6 s and 10.5 s.",
    ],
  },
  repairs: [
    {
      text: "change nothing: misses for one key already share a query (single flight)",
      because: "Most misses are for different keys, so db stays overloaded.",
      design: { miss: "single-flight" },
    },
    {
      text: "reject queries that have waited 500 ms (load shedding)",
      because: "The other queries finish in time and warm the cache, so the failures end after 5 s.",
      design: { overload: "shed" },
    },
    {
      text: "save snapshots of the cache, and restore one at each start",
      because: "A snapshot helps after a restart, but a new machine has none.",
      design: { restart: "warm" },
    },
  ],
  trials: [{ text: "cache1 is replaced by an empty machine", faults: "wipe:cache1@10s+1" }],
  takeaway:
    "If the database cannot carry the load of a cold cache, it needs load shedding, or no result arrives in time to warm the cache.",
  example:
    "In September 2010, Facebook's clients deleted a cache key after each failed query. The misses kept the databases overloaded until engineers turned the site off.",
  read: "Bronson et al., Metastable Failures in Distributed Systems (2021)",
  file: "src/systems/patterns/cache-load/cache-tier.ts",
  notes: [
    "Ask who has restarted a cache to fix an incident.",
    "db now gets over 3× the load that it can serve.",
    "The cache was down for only a moment.",
  ],
}

export const cachingChapter: Chapter = {
  title: "Caching",
  lessons: [cacheAside, coldCache],
  book: "chapters 11 and 12",
  lectures: "the lecture on Memcached at Facebook",
}
