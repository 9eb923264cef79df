/**
 * "User continues browsing (response in 200ms)" instead of waiting for 5 seconds (004:592 to 603). The queue accepts
 * the message within milliseconds, and the work is done later. But the 5 MB image must be uploaded first, which takes
 * 200 ms at 200 Mbit/s, and 2 s at a typical home uplink of 20 Mbit/s.
 */
import { queue } from "#systems"
import { defaultTopology } from "#world"
import { every, publish, tell } from "./stories.ts"

/** A 5 MB image that takes 5 s to process. */
const partAt = (uplink: number) => ({
  system: queue,
  design: {},
  parameters: { clients: 1, picture: 5000, uplink, work: 5000, lease: 2000 },
  topology: defaultTopology,
})

export const slowUpload = tell(
  {
    name: "queue/slow-upload",
    summary: "Upload time: even with a queue, a 5 MB upload takes 200 ms at 200 Mbit/s and 2 s at 20 Mbit/s.",
    parts: { fast: partAt(200), usual: partAt(20) },
    expects: "holds",
    about: ["fast.acknowledged-messages-are-processed", "usual.acknowledged-messages-are-processed"],
    opening: {
      at: 400_000,
      question: "usual.c1 uploads a picture. Is it answered within 200 ms?",
      selects: "usual.c1",
    },
  },
  { lines: [every(2500, 4, (at) => publish(at, 1), 500)], calmAt: 11_000, until: 60_000 },
  { millis: 3000, operations: 10, faults: 6, settleMillis: 60_000, parameters: [] },
)
