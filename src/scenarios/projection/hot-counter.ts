/**
 * "UPDATE daily_metrics SET count = count + 1 WHERE date = ?" (001:39), for every action. A single row allows one
 * increment per lock hold time, on any hardware. With N rows, N increments run concurrently.
 */
import { ask, defineStory, every, part } from "./stories.ts"

export const hotCounter = defineStory(
  {
    name: "projection/hot-counter",
    summary: "Lock contention: every action increments the same row and holds its lock for 6 ms.",
    parts: part({
      design: { count: "one-row" },
      parameters: { views: 0, clients: 4, hold: 6 },
      topology: { sync: [100, 200] },
    }),
    expects: "holds",
    about: ["counts-add-up", "transactions-end"],
    opening: { at: 150_000, question: "Everybody counts in one row of store. Is every count there?", selects: "store" },
  },
  {
    lines: [1, 2, 3, 4].map((client) => every(500, 8, (at) => ask(at, client, { _tag: "act", users: 25 }), 200)),
    calmAt: 5000,
    until: 20_000,
  },
  { millis: 2000, operations: 20, faults: 8, settleMillis: 20_000, parameters: ["clients"] },
)
