/**
 * All users follow one celebrity (003:59). With fan-out on write, each post is a write to every inbox. With fan-out
 * on read, it is one write and an extra read per viewer. Here the fan-out worker keeps its cursor in memory, and a
 * shard crashes.
 */
import { every, part, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const celebrity = tell(
  {
    name: "ring/celebrity",
    summary: "Fan-out on write: a worker keeps its cursor in memory, so followers miss posts after a crash.",
    parts: part({ design: { fanout: "memory-cursor" }, parameters: { shards: 4, spare: 1, people: 40, clients: 3 } }),
    expects: "violated",
    about: ["posts-reach-followers", "posts-once-in-order"],
    opening: { at: 1_000_000, question: "s2 goes down. Does every follower still get every post?", selects: "s2" },
  },
  {
    lines: [
      every(250, 8, (at, nth) => ({ at, client: 1, call: { _tag: "post", author: nth % 2 } }), 400),
      every(70, 30, (at, nth) => ({ at, client: 2 + (nth % 2), call: { _tag: "feed", reader: nth * 3 } }), 500),
    ],
    faults: "crash:s2@1100+700",
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
