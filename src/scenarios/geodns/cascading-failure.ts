/**
 * "All other traffic continues normally" (004:468). The surviving region gets 2.33× its load and sheds none of it.
 * Its pages and then its health probes time out, so it is marked down, and its load moves to the next region.
 */
import { defineStory, every, part, visit } from "./stories.ts"

export const cascadingFailure = defineStory(
  {
    name: "geodns/cascading-failure",
    aliases: ["geodns/thundering-failover"],
    summary: "Cascading failure: a failed region's users overload the next region, which has no load shedding.",
    parts: part({
      design: { overload: "queue" },
      parameters: { users: 40, pace: 1000, ttl: 10_000, probe: 2000, warm: 10_000 },
    }),
    expects: "violated",
    about: ["no-region-is-overrun"],
    opening: {
      at: 29_500_000,
      question: "us-west gets the users of a lost region. Can it serve them all?",
      selects: "us-west",
    },
  },
  {
    lines: [every(2000, 35, (at) => visit(at, 2), 500)],
    faults: "power:us-east@30s",
    calmAt: 80_000,
    until: 110_000,
  },
  { millis: 30_000, operations: 5, faults: 4, settleMillis: 100_000, parameters: ["clients"] },
)
