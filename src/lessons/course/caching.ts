/** The lessons of the chapter "Caching". */
import { type Chapter, invariantOf, type Lesson, outcome } from "../lesson.ts"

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
      text: "invalidate from db's change feed, and refuse older versions",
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

export const cachingChapter: Chapter = {
  title: "Caching",
  lessons: [cacheAside],
  book: "chapters 11 and 12",
  lectures: "the lecture on Memcached at Facebook",
}
