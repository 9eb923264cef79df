/** A shard joins while clients keep writing. Keys move while they are in use, and no request is rejected. */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const joinUnderLoad = tell(
  {
    name: "ring/join-under-load",
    summary: "Live resharding: a shard joins the consistent-hashing ring while clients read and write.",
    parts: part({ parameters: { shards: 4, spare: 1, keys: 96, pace: 150, clients: 4 } }),
    expects: "holds",
    about: ["acknowledged-writes-are-read", "moves-only-what-must", "one-holder-afterwards", "resharded-under-load"],
    opening: { at: 1_600_000, question: "s5 takes keys over. Press x. Are they all still there?", selects: "s5" },
  },
  {
    lines: [
      every(12, 280, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(15, 200, (at, nth) => get(at, 3, nth * 7), 400),
      resize(1400, 4, 5),
    ],
    calmAt: 4000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
