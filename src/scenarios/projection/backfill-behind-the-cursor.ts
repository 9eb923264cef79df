/**
 * "You have a 200 million row table. Add the column nullable. Backfill in batches of ten thousand rows with delays
 * between batches" (000:89 to 93), while the application keeps writing the old column. This scenario has 20 batches
 * instead of 20,000. Each holds its locks for 100 ms, with a pause of 1 s between batches.
 */
import { ask, defineStory, every, part } from "./stories.ts"

export const backfillBehindTheCursor = defineStory(
  {
    name: "projection/backfill-behind-the-cursor",
    summary: "Backfill race: without dual writes, rows that change after their backfill keep a stale new column.",
    parts: part({
      design: { migrate: "backfill-first" },
      parameters: { views: 0, migration: 1, orders: 200, batch: 10, fill: 10, pause: 1000 },
    }),
    expects: "violated",
    about: ["old-and-new-shape-agree"],
    opening: {
      at: 20_400_000,
      question: "Rows of store change while a column is filled. Is it right?",
      selects: "store",
    },
  },
  {
    lines: [
      every(170, 150, (at, nth) => ask(at, 1, { _tag: "price", order: (nth * 37) % 200, euros: 300 + nth }), 300),
      every(230, 110, (at, nth) => ask(at, 2, { _tag: "quote", order: (nth * 37) % 200 }), 500),
    ],
    calmAt: 26_000,
    until: 60_000,
  },
  { millis: 4000, operations: 60, faults: 8, settleMillis: 60_000, parameters: ["clients"] },
)
