/**
 * `if (user_id in celebrity_list) route_to_dedicated_celebrity_shard(user_id)` (004:1163). The router that has the
 * list uses a shard that is still empty, while the other routers keep writing to the old shard.
 */
import { every, get, part, put, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const celebrityList = tell(
  {
    name: "ring/celebrity-list",
    summary: "Dedicated shard: one router sends a celebrity key to a new shard, and the other routers do not.",
    parts: part({ design: { route: "router-list" }, parameters: { shards: 4, spare: 1, clients: 3 } }),
    expects: "violated",
    about: ["acknowledged-writes-are-read", "one-owner-per-epoch"],
    opening: {
      at: 1_150_000,
      question: "One client looks for a celebrity on s5. Where do the others look?",
      selects: "s5",
    },
  },
  {
    lines: [
      every(40, 60, (at, nth) => put(at, 1 + (nth % 2), 0), 100),
      every(25, 90, (at, nth) => get(at, 3, nth % 3), 400),
      every(90, 30, (at) => get(at, 1, 0), 300),
      { at: 1200, client: 1, call: { _tag: "route", key: 0, apart: true } },
    ],
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
