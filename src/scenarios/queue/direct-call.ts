/**
 * "Image processor (must be online): if processor is down, upload fails" (004:551). With a queue in between, the
 * upload is accepted anyway, and processed after the outage.
 */
import { every, part, publish, tell } from "./stories.ts"

export const directCall = tell(
  {
    name: "queue/direct-call",
    summary: "Synchronous call: uploads fail while the service that processes them is down.",
    parts: part({ design: { handoff: "direct" }, parameters: { work: 30 } }),
    expects: "violated",
    about: ["publishing-needs-no-worker"],
    opening: { at: 900_000, question: "db is going down for four seconds. Are uploads accepted?", selects: "db" },
  },
  {
    lines: [every(200, 20, (at, nth) => publish(at, 1 + (nth % 2)), 300)],
    faults: "crash:db@1s+4s",
    calmAt: 6000,
    until: 30_000,
  },
)
