/** Shards of 3 nodes each suffer lost disks, bit rot and misdirected writes while keys are moving. */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const lostDisk = tell(
  {
    name: "ring/lost-disk",
    summary: "Replicated shards: one of a shard's 3 nodes loses its disk during resharding, and no key is lost.",
    parts: part({ parameters: { shards: 2, spare: 1, replicas: 3, keys: 24, pace: 60, clients: 4 } }),
    expects: "holds",
    about: ["acknowledged-writes-are-read", "one-holder-afterwards", "resharded-under-load"],
    opening: { at: 1_400_000, question: "s1a loses its disk. Is any key lost with it?", selects: "s1a" },
  },
  {
    lines: [
      every(15, 180, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(15, 170, (at, nth) => get(at, 3, nth * 5), 400),
      resize(1200, 4, 3),
    ],
    faults: "wipe:s1a@1500+200",
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
