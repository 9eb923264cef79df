/** Every family of faults against caches that carry a site. */
import { defineStory, ordinaryStorm, partOf } from "#run"
import { cacheLoad } from "#systems"

export const cacheLoadStorm = defineStory(
  {
    name: "cache-load/storm",
    summary: "Caches protect a database from heavy load under random faults.",
    parts: partOf(cacheLoad)(),
    expects: "holds",
    about: cacheLoad.invariants.map(({ name }) => name),
  },
  {
    lines: [{ at: 500, client: 1, call: { _tag: "rush" } }],
    faults: "bounce:cache1@1s,slow-cpu:db=5x@3s+1s",
    calmAt: 5000,
    until: 30_000,
  },
  { ...ordinaryStorm, operations: 3, settleMillis: 22_000 },
)
