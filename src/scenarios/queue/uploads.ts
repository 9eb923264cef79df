/**
 * "1,000 uploads in 1 minute? Queue holds them; processors work through them steadily" (004:606), with 10 workers and
 * 4 s per image. Nothing is lost, but the last image is ready 5.5 minutes after the burst.
 */
import { every, part, publish, tell } from "./stories.ts"

export const uploads = tell(
  {
    name: "queue/uploads",
    summary: "Load leveling: a queue buffers 1,000 uploads in a minute for 10 workers that need 4 s for each.",
    parts: part({ parameters: { workers: 10, work: 4000, lease: 2000, depth: 2000 } }),
    expects: "holds",
    about: ["acknowledged-messages-are-processed", "the-queue-drains"],
    opening: { at: 400_000, question: "b1 gets 1,000 uploads in a minute. Does it lose any?", selects: "b1" },
  },
  {
    lines: [every(60, 1000, (at) => publish(at, 1), 500)],
    calmAt: 61_000,
    until: 600_000,
  },
  // Random runs with the full workload would take minutes each.
  { millis: 3000, operations: 10, faults: 6, settleMillis: 60_000, parameters: ["clients"] },
)
