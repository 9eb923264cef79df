/**
 * "The sync mechanism can be a database trigger, a background job, or an event system" (002:82). The three differ in
 * staleness. With a job, a summary can be as old as the job's interval, even under light load.
 */
import { add, ask, defineStory, every, part, storms } from "./stories.ts"

export const nightlySummary = defineStory(
  {
    name: "projection/nightly-summary",
    summary: "Batch updates: a job refreshes the payment summaries every 3 s, so reads are stale.",
    parts: part({ design: { sync: "nightly", read: "any" }, parameters: { clients: 2 } }),
    expects: "violated",
    about: ["views-are-recent"],
    opening: {
      at: 1_500_000,
      question: "A job updates p1 every three seconds. What do its readers see?",
      selects: "p1",
    },
  },
  {
    lines: [
      every(100, 40, (at, nth) => add(at, 1, nth % 3), 300),
      every(250, 16, (at, nth) => ask(at, 2, { _tag: "show", payment: nth % 3, view: 0 }), 350),
    ],
    calmAt: 6500,
    until: 12_000,
  },
  storms,
)
