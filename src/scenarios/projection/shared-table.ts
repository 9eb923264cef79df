/**
 * "If multiple services share a single database, you don't have microservices" (002:85), and "breaking schema changes
 * require advance notice to consumers" (002:106). One team migrates its table correctly, step by step, but does not
 * notify another team that reads it.
 */
import { ask, defineStory, every, part } from "./stories.ts"

export const sharedTable = defineStory(
  {
    name: "projection/shared-table",
    summary: "Shared database: a schema migration breaks another team's service that reads the old column.",
    parts: part({ design: { neighbour: "table" }, parameters: { views: 0, migration: 1, clients: 3, pause: 200 } }),
    expects: "violated",
    about: ["other-services-work-on"],
    opening: {
      at: 900_000,
      question: "store migrates by the book. Does c3, of another team, notice anything?",
      selects: "store",
    },
  },
  {
    lines: [
      every(90, 50, (at, nth) => ask(at, 1, { _tag: "price", order: nth % 12, euros: 100 + nth }), 300),
      every(110, 40, (at, nth) => ask(at, 2, { _tag: "quote", order: nth % 12 }), 350),
      every(130, 35, (at, nth) => ask(at, 3, { _tag: "bill", order: nth % 12 }), 400),
    ],
    calmAt: 5500,
    until: 20_000,
  },
  { millis: 4000, operations: 60, faults: 8, settleMillis: 60_000, parameters: ["clients"] },
)
