/**
 * "Add the NOT NULL constraint at the end as a separate, fast operation" (000:93). The database locks the table while
 * it scans every row for nulls, unless the constraint was validated online beforehand.
 */
import { ask, defineStory, every, part, storms } from "./stories.ts"

export const notNull = defineStory(
  {
    name: "projection/not-null",
    summary: "Table lock: adding a NOT NULL constraint blocks all writes while the database scans every row.",
    parts: part({
      design: { constraint: "at-once" },
      parameters: { views: 0, migration: 1, orders: 200, batch: 10, fill: 10, pause: 50 },
    }),
    expects: "violated",
    about: ["a-migration-holds-nobody-up"],
    opening: {
      at: 3_900_000,
      question: "All rows of store are filled. How long does the last step take?",
      selects: "store",
    },
  },
  {
    lines: [
      every(110, 60, (at, nth) => ask(at, 1, { _tag: "price", order: (nth * 37) % 200, euros: 300 + nth }), 300),
      every(130, 50, (at, nth) => ask(at, 2, { _tag: "quote", order: (nth * 37) % 200 }), 500),
    ],
    calmAt: 7500,
    until: 20_000,
  },
  storms,
)
