/**
 * Each request opens its own connection. After a pause, all of them contend for 8 cores, and throughput never
 * recovers.
 */
import { defineStory, partOf } from "#run"
import { web } from "#systems"
import { busy, pages } from "./stories.ts"

export const tooManyConnections = defineStory(
  {
    name: "web/too-many-connections",
    summary: "No connection pool: the database pauses for 1 s, and 500 connections keep it from catching up.",
    parts: partOf(web)({ design: { pool: "per-request" }, parameters: { load: 63 } }),
    expects: "violated",
    about: ["connections-stay-within-the-pool", "recovers-after-faults"],
    opening: { at: 4_900_000, question: "db stops for a second. Does it catch up afterwards?", selects: "db" },
  },
  { lines: [pages(12)], faults: "pause:db@5s+1s", calmAt: 6000, until: 40_000 },
  busy,
)
