/**
 * "Schema migrations must be applied to every shard" (002:69). A script migrates all shards, but one is down at the
 * time. Afterwards, readers support the new format and the next one, but not that shard's old format.
 */
import { every, get, part, put, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const migration = tell(
  {
    name: "ring/migration",
    summary: "Schema migration: a script migrates all shards but misses one that is down.",
    parts: part({ design: { migrate: "one-script" }, parameters: { shards: 5, spare: 1, keys: 60, clients: 4 } }),
    expects: "violated",
    about: ["rows-can-be-read"],
    opening: {
      at: 1_050_000,
      question: "s3 is down while rows get a new format. Can its rows be read?",
      selects: "s3",
    },
  },
  {
    lines: [
      every(12, 180, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(15, 150, (at, nth) => get(at, 3, nth * 7), 400),
      { at: 1200, client: 4, call: { _tag: "migrate" } },
    ],
    faults: "crash:s3@1100+500",
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
