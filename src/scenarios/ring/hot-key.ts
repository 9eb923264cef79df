/**
 * One key gets 15 % of 200,000 requests per second, and a shard serves 25,000 (003:80). Here both rates are divided
 * by 50, with the article's 10 shards. More virtual nodes (003:54), more shards and a dedicated shard (003:59) only
 * move other keys away. The key's own 30,000 requests still exceed 25,000, so the fix is to send fewer requests for
 * it.
 */
import { every, part, put, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const hotKey = tell(
  {
    name: "ring/hot-key",
    summary: "Hot key: one key gets 15 % of all requests and overloads its shard, however many shards exist.",
    parts: part({ design: { hot: "none" }, parameters: { shards: 10, spare: 1, keys: 200, clients: 5 } }),
    expects: "violated",
    about: ["load-is-within-capacity"],
    opening: { at: 250_000, question: "Everybody wants the same key of s4. Can s4 keep up?", selects: "s4" },
  },
  {
    lines: [
      put(100, 1, 0),
      every(
        100,
        4,
        (at, nth) => ({ at, client: 2 + (nth % 4), call: { _tag: "crowd", people: 400, hot: 15, millis: 100 } }),
        300,
      ),
    ],
    calmAt: 2000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
