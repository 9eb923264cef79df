/**
 * "Messages are stored in memory (and often persisted to disk for critical systems), ensuring they survive temporary
 * failures" (004:526). The broker acknowledges a message as soon as it is in memory, and then crashes.
 */
import { every, part, publish, tell } from "./stories.ts"

export const brokerCrash = tell(
  {
    name: "queue/broker-crash",
    summary: "Durability: the broker acknowledges messages that are only in memory, and then crashes.",
    parts: part({ design: { durability: "memory" }, parameters: { work: 20, lag: 50 } }),
    expects: "violated",
    about: ["acknowledged-writes-survive"],
    opening: { at: 900_000, question: "b1 loses power. Is every message that it took still there?", selects: "b1" },
  },
  {
    lines: [every(5, 200, (at) => publish(at, 1), 500), every(7, 140, (at) => publish(at, 2), 503)],
    // The messages of the last 50 ms have not reached the other brokers.
    faults: "crash:b1@1s+2s",
    calmAt: 3500,
    until: 8000,
  },
)
