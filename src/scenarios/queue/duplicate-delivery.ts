/**
 * A worker processes a message, but its acknowledgment is lost. The broker redelivers the message to another worker,
 * which processes it again, because each worker deduplicates only in its own memory.
 */
import { every, part, publish, tell } from "./stories.ts"

export const duplicateDelivery = tell(
  {
    name: "queue/duplicate-delivery",
    aliases: ["queue/done-twice"],
    summary: "At-least-once delivery: a worker's ack is lost, and a second worker processes the message again.",
    parts: part({ design: { dedupe: "memory" }, parameters: { work: 30 } }),
    expects: "violated",
    about: ["effects-happen-once"],
    opening: { at: 900_000, question: "w1 is done, and b1 does not hear of it. Is it done again?", selects: "w1->b1" },
  },
  {
    lines: [every(40, 50, (at) => publish(at, 1), 500)],
    faults: "cut:w1->b1@980+600",
    calmAt: 3000,
    until: 12_000,
  },
)
