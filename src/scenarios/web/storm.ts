/** Random faults against the correct web server. The matrix uses this scenario. */
import { defaultStormOptions, defineStory, partOf } from "#run"
import { web } from "#systems"
import { pages } from "./stories.ts"

export const webStorm = defineStory(
  {
    name: "web/storm",
    summary: "A busy web server runs under random faults.",
    parts: partOf(web)(),
    expects: "holds",
    about: web.invariants.map(({ name }) => name),
  },
  {
    lines: [
      pages(16),
      { at: 500, client: 1, call: { _tag: "buy" } },
      { at: 1000, client: 2, call: { _tag: "report", parts: 400, millis: 2000 } },
      { at: 3000, client: 3, call: { _tag: "buy" } },
    ],
    faults: "slow-cpu:db=10x@1s+2s,pause:server@4s+300ms,loss:*->*=10%@5s+1s",
    calmAt: 8000,
    until: 30_000,
  },
  { ...defaultStormOptions, operations: 200, settleMillis: 21_000 },
)
