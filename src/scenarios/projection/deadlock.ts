/**
 * "Deadlocks appear under normal Tuesday afternoon load" (000:20). Two code paths increment the same two rows in
 * opposite order, and each waits for the lock that the other holds.
 */
import { ask, defineStory, every, part, storms } from "./stories.ts"

export const deadlock = defineStory(
  {
    name: "projection/deadlock",
    summary: "Deadlock: 2 transactions lock the same 2 rows in opposite order and wait for each other.",
    parts: part({ design: { locks: "wait", count: "one-row" }, parameters: { views: 0, hold: 12 } }),
    expects: "violated",
    about: ["transactions-end"],
    opening: {
      at: 250_000,
      question: "Two transactions lock the same rows of store. Who gets both?",
      selects: "store",
    },
  },
  {
    lines: [
      every(400, 5, (at) => ask(at, 1, { _tag: "act", users: 2 }), 300),
      every(400, 5, (at) => ask(at, 2, { _tag: "act", users: 2 }), 305),
    ],
    calmAt: 2500,
    // The run ends before the first client gives up, so the report is about the locks and not about the timeout.
    until: 2750,
  },
  storms,
)
