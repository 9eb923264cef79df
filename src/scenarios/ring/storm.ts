/** Random faults against the correct sharded store during resharding. The matrix uses this scenario. */
import { defaultStormOptions } from "#run"
import { ring } from "#systems"
import { every, get, part, put, resize, tell } from "./stories.ts"

/** Keep the cluster size fixed. These runs test moving keys, and idle nodes only cost time. */
export const stormOptions = {
  ...defaultStormOptions,
  millis: 2000,
  operations: 50,
  faults: 16,
  parameters: ["pace"],
} as const

export const ringStorm = tell(
  {
    name: "ring/storm",
    summary: "The sharded store reshards under random faults.",
    parts: part({ parameters: { shards: 3, spare: 2, keys: 5 }, topology: { sync: [1000, 6000] } }),
    expects: "holds",
    about: ring.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(40, 60, (at, nth) => put(at, 1, nth % 5), 400),
      every(50, 50, (at, nth) => get(at, 2, nth % 5), 420),
      // All transfers go to one account with a balance limit, so the last ones must be rolled back.
      every(
        230,
        9,
        (at, nth) => ({ at, client: 3, call: { _tag: "transfer", from: 1 + (nth % 3), to: 0, amount: 30 } }),
        450,
      ),
      every(310, 8, (at) => ({ at, client: 2, call: { _tag: "scan" } }), 500),
      every(370, 7, (at) => ({ at, client: 3, call: { _tag: "audit" } }), 480),
      every(430, 5, (at) => ({ at, client: 2, call: { _tag: "list", size: 3 } }), 520),
      every(270, 8, (at, nth) => ({ at, client: 1, call: { _tag: "post", author: nth } }), 410),
      every(290, 8, (at, nth) => ({ at, client: 3, call: { _tag: "feed", reader: nth } }), 560),
      every(900, 3, (at) => ({ at, client: 2, call: { _tag: "crowd", people: 60, hot: 100, millis: 0 } }), 700),
      { at: 430, client: 3, call: { _tag: "migrate" } },
      resize(900, 3, 4),
      resize(1900, 3, 5),
      { at: 2500, client: 3, call: { _tag: "route", key: 0, apart: true } },
      // Posts are due in every feed 1 s after the last fault.
      every(20, 2, (at, nth) => ({ at, client: 3, call: { _tag: "feed", reader: 2 + nth } }), 3320),
    ],
    faults: "crash:s2@950+400,isolate:m1@1200+500,latency:*->*=exponential/5ms@1500+800,loss:*->*=10%@1800+300",
    calmAt: 3400,
    until: 20_000,
  },
  stormOptions,
)
