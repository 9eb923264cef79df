/** Random faults against caches under load. The matrix uses this scenario. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { cacheLoad } from "#systems"

export const cacheLoadStorm = defineStory<{ readonly _tag: string; readonly key?: number }>(
  {
    name: "cache-load/storm",
    summary: "Caches protect a database from heavy load under random faults.",
    parts: partOf(cacheLoad)(),
    expects: "holds",
    about: cacheLoad.invariants.map(({ name }) => name),
  },
  {
    lines: [
      // A key that the load never requests misses and then hits.
      every(300, 2, (at) => ({ at, client: 1, call: { _tag: "read", key: 9000 } }), 50),
      { at: 500, client: 1, call: { _tag: "rush" } },
      every(700, 6, (at, nth) => ({ at, client: 1, call: { _tag: "read", key: nth % 2 } }), 800),
    ],
    faults: "bounce:cache1@1s,slow-cpu:db=5x@3s+1s",
    calmAt: 5000,
    until: 30_000,
  },
  { ...defaultStormOptions, operations: 15, settleMillis: 22_000 },
)
