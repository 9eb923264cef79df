/**
 * "The sync mechanism can be a database trigger, a background job, or an event system" (002:82). Events are delivered
 * at least once, so a view that counts every delivery counts some events twice.
 */
import { add, ask, defineStory, every, part, storms } from "./stories.ts"

export const countsTwice = defineStory(
  {
    name: "projection/counts-twice",
    summary: "Idempotent projections: with at-least-once delivery, a view counts duplicate events twice.",
    parts: part({ design: { order: "on-arrival" } }),
    expects: "violated",
    about: ["each-event-once"],
    opening: {
      at: 950_000,
      question: "store sends some events to p1 twice. Does p1 count them twice?",
      selects: "store->p1",
    },
  },
  {
    lines: [
      every(50, 40, (at, nth) => add(at, 1, nth % 4), 300),
      every(200, 10, (at, nth) => ask(at, 2, { _tag: "show", payment: nth % 4, view: 0 }), 350),
    ],
    faults: "duplicate:store->p1=30%@1s+1s",
    calmAt: 2600,
    until: 8000,
  },
  storms,
)
