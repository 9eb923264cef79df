/**
 * Copying with dual writes (003:101) is necessary but not sufficient. A batch is read, a client's write reaches both
 * shards, and then the batch arrives and overwrites the new value with the old one.
 */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const staleCopy = tell(
  {
    name: "ring/stale-copy",
    aliases: ["ring/copy-overtaken"],
    summary: "Resharding race: without versions, a late copy overwrites a newer write on the new shard.",
    parts: part({
      design: { reshard: "unversioned" },
      parameters: { shards: 2, spare: 1, keys: 24, pace: 60, clients: 4 },
    }),
    expects: "violated",
    about: ["acknowledged-writes-are-read"],
    opening: { at: 950_000, question: "Keys are copied to s3 while they change. Which value stays?", selects: "s3" },
  },
  {
    lines: [
      every(12, 180, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(8, 260, (at, nth) => get(at, 3, nth * 5), 700),
      resize(1000, 4, 3),
      resize(1800, 4, 2),
    ],
    calmAt: 3500,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
