/**
 * "Saturday, 2 PM: disabled real-time analytics features" (001:83). Graceful degradation decides in advance which
 * work to drop. Without it, overload fails arbitrary requests.
 */
import { defineStory, partOf } from "#run"
import { web } from "#systems"
import { busy, pages } from "./stories.ts"

export const liveAnalytics = defineStory(
  {
    name: "web/live-analytics",
    summary: "Overload: every request also feeds live analytics, and the total exceeds the database's capacity.",
    parts: partOf(web)({ design: { analytics: "always" }, parameters: { load: 80, analytics: 80 } }),
    expects: "violated",
    about: ["recovers-after-faults"],
    opening: { at: 900_000, question: "db is to do 144 % of what it can. Who is not answered?", selects: "db" },
  },
  { lines: [pages(16)], calmAt: 8000, until: 32_000 },
  busy,
)
