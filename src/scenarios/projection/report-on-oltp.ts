/**
 * "Your data team runs a report against the production database at 9 AM, and your product slows to a crawl" (002:18).
 * Locks are not the cause (002:94), because a report reads a snapshot. But it scans every row, and competes with all
 * other requests for the CPU.
 */
import { add, ask, defineStory, every, part } from "./stories.ts"

export const reportOnOltp = defineStory(
  {
    name: "projection/report-on-oltp",
    aliases: ["projection/report-at-nine"],
    summary: "Analytics on the OLTP store: a report saturates the CPU and delays payments.",
    parts: part({
      design: { report: "operational" },
      parameters: { views: 0, sink: 1, clients: 3, query: 2, report: 800 },
    }),
    expects: "violated",
    about: ["nobody-waits-for-a-report"],
    opening: { at: 900_000, question: "A report runs on store. Who has to wait for it?", selects: "store" },
  },
  {
    lines: [
      every(60, 50, (at, nth) => add(at, 1, nth % 5), 200),
      every(120, 25, (at) => ask(at, 2, { _tag: "act", users: 2 }), 210),
      ask(1000, 3, { _tag: "report" }),
    ],
    calmAt: 3400,
    until: 10_000,
  },
  { millis: 3000, operations: 50, faults: 8, settleMillis: 20_000, parameters: ["clients"] },
)
