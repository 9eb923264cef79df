/**
 * "Process order #12345. Multiple services consume: inventory, payment, shipping, notification" (004:641 to 646), all
 * from one queue. But a queue delivers each message to only one of its consumers.
 */
import { every, part, publish, tell } from "./stories.ts"

export const competingConsumers = tell(
  {
    name: "queue/competing-consumers",
    aliases: ["queue/four-services"],
    summary: "Competing consumers: 4 services share one queue, so each order reaches only one of them.",
    parts: part({ design: { fanout: "one-queue" }, parameters: { groups: 4, workers: 1, work: 20 } }),
    expects: "violated",
    about: ["every-group-gets-every-message"],
    opening: { at: 450_000, question: "Four services take orders from b1. How many get each order?", selects: "b1" },
  },
  {
    lines: [every(30, 80, (at) => publish(at, 1), 500)],
    calmAt: 3500,
    until: 8000,
  },
)
