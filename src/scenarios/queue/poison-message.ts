/**
 * "If processing fails, message stays in queue for retry" (004:607). One message fails on every worker. The scenario
 * shows how often it is retried, and which messages wait behind it.
 */
import { every, part, publish, tell } from "./stories.ts"

export const poisonMessage = tell(
  {
    name: "queue/poison-message",
    summary: "Poison message: without a dead-letter queue, a message that always fails is retried forever.",
    parts: part({ design: { retry: "forever", backoff: "fixed" }, parameters: { work: 30 } }),
    expects: "violated",
    about: ["poison-is-parked"],
    opening: { at: 450_000, question: "One message always fails. How often does b1 hand it out?", selects: "b1" },
  },
  {
    lines: [publish(490, 1, { poison: true }), every(40, 50, (at) => publish(at, 1), 500)],
    calmAt: 3000,
    until: 12_000,
  },
)
