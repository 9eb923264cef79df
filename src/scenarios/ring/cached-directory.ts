/** A router with a cached directory (002:65) keeps sending requests to the old owner, which keeps serving them. */
import { every, get, part, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const cachedDirectory = tell(
  {
    name: "ring/cached-directory",
    summary: "Stale routing: routers cache the shard directory, and the old owner still serves moved keys.",
    parts: part({
      design: { placement: "directory", check: "cached" },
      parameters: { shards: 3, spare: 1, keys: 24, clients: 4 },
    }),
    expects: "violated",
    about: ["acknowledged-writes-are-read"],
    opening: { at: 1_150_000, question: "Keys move to s4. Does everybody look for them there?", selects: "s4" },
  },
  {
    lines: [
      every(10, 200, (at, nth) => put(at, 1 + (nth % 2), nth), 100),
      every(12, 200, (at, nth) => get(at, 3, nth * 5), 500),
      resize(1200, 4, 4),
    ],
    calmAt: 3200,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
