/**
 * With sequential ids and range sharding, every new user lands on the last shard (002:63, 003:22). Hashing the id
 * spreads users over all 4 shards, but loses their order.
 */
import { every, part, put, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

/** The ranges divide the whole id space, of which 75 % is already in use. */
const ids = 1000
const taken = 750

export const hotShard = tell(
  {
    name: "ring/hot-shard",
    aliases: ["ring/newest-users"],
    summary: "Hot shard: with range sharding and sequential ids, the last shard gets every new user.",
    parts: part({ design: { placement: "range" }, parameters: { shards: 4, spare: 1, keys: ids, clients: 8 } }),
    expects: "holds",
    about: ["load-is-within-capacity"],
    opening: { at: 150_000, question: "New users get the next ids. Which shards take them beside s4?", selects: "s4" },
  },
  {
    lines: [every(1, 240, (at, nth) => put(at, 1 + (nth % 8), taken + (nth % (ids - taken))), 200)],
    calmAt: 2000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
