/**
 * The article's order (004:1112): add servers, change the hash function, then move the data. Between the last two
 * steps, reads of a moving key go to a shard that does not have it yet.
 */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const flipFirst = tell(
  {
    name: "ring/flip-first",
    summary: "Early cutover: the shard map changes before the data moves, so reads miss acknowledged writes.",
    parts: part({
      design: { reshard: "flip-first" },
      parameters: { shards: 4, spare: 4, keys: 48, pace: 20, clients: 4 },
    }),
    expects: "violated",
    about: ["acknowledged-writes-are-read"],
    opening: {
      at: 1_400_000,
      question: "s5 gets keys that have not arrived yet. What do readers find?",
      selects: "s5",
    },
  },
  {
    lines: [
      every(10, 140, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(12, 150, (at, nth) => get(at, 3, nth * 5), 900),
      resize(1500, 4, 8),
    ],
    calmAt: 3500,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
