/** A report occupies the workers that all other requests need (000:79–87). */
import { defineStory, partOf } from "#run"
import { web } from "#systems"
import { busy, pages } from "./stories.ts"

export const heavyReport = defineStory(
  {
    name: "web/heavy-report",
    summary: "Missing bulkhead: a report occupies every worker for 10 s, and customers wait.",
    parts: partOf(web)({ design: { reports: "shared" } }),
    expects: "violated",
    about: ["customers-never-wait-for-reports"],
    opening: { at: 4_900_000, question: "A report takes every worker of server. Who has to wait?", selects: "server" },
  },
  {
    lines: [pages(40), { at: 5000, client: 1, call: { _tag: "report", parts: 500, millis: 10_000 } }],
    calmAt: 20_000,
    until: 50_000,
  },
  busy,
)
