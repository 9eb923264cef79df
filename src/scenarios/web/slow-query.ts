/**
 * Queries that take 100 ms instead of 5 ms exhaust the connection pool and then the worker pool, which also blocks
 * static pages (003:92, 001:59).
 */
import { defineStory, partOf } from "#run"
import { web } from "#systems"
import { busy, pages } from "./stories.ts"

export const slowQuery = defineStory(
  {
    name: "web/slow-query",
    summary: "Pool exhaustion: queries take 100 ms instead of 5 ms, and even static pages wait for seconds.",
    parts: partOf(web)({ design: { pool: "no-timeout", overload: "queue" }, parameters: { load: 63 } }),
    expects: "violated",
    about: ["checkouts-meet-their-deadline", "static-pages-stay-fast"],
    opening: { at: 1_900_000, question: "db gets slower. Who has to wait?", selects: "db" },
  },
  { lines: [pages(44)], faults: "slow-cpu:db=8x@2s+20s", calmAt: 22_000, until: 50_000 },
  busy,
)
