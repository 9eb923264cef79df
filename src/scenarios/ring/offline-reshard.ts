/**
 * The simplest way to move data is to block access during the move. The downtime grows with the amount of data, which
 * is the reason for live resharding.
 */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const offlineReshard = tell(
  {
    name: "ring/offline-reshard",
    aliases: ["ring/moved-offline"],
    summary: "Offline resharding: 2 shards become 3, and reads of moving keys wait until all keys have moved.",
    parts: part({
      design: { reshard: "offline" },
      parameters: { shards: 2, spare: 1, keys: 96, pace: 100, clients: 4 },
    }),
    expects: "violated",
    about: ["keys-stay-readable"],
    opening: { at: 1_400_000, question: "s3 gets its share of the keys. Can all be read meanwhile?", selects: "s3" },
  },
  {
    lines: [
      every(10, 100, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(20, 100, (at, nth) => get(at, 3, nth * 5), 1300),
      resize(1500, 4, 3),
    ],
    calmAt: 3500,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
