/**
 * A metastable failure: clients retry after a timeout, and the retries alone exceed the capacity, so the site stays
 * down after the fault: "thought we fixed it" (001:67).
 */
import { defineStory, partOf } from "#run"
import { web } from "#systems"
import { busy, pages } from "./stories.ts"

export const retryStorm = defineStory(
  {
    name: "web/retry-storm",
    summary: "Retry storm: the database is 3× slower for 10 s, and retries keep the site down afterwards.",
    parts: partOf(web)({ design: { retry: "immediate", overload: "queue" }, parameters: { load: 70 } }),
    expects: "violated",
    about: ["recovers-after-faults"],
    opening: { at: 9_900_000, question: "db is slow for ten seconds. Is all well afterwards?", selects: "db" },
  },
  { lines: [pages(40)], faults: "slow-cpu:db=3x@10s+10s", calmAt: 20_000, until: 60_000 },
  busy,
)
