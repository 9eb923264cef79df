/**
 * The primary crashes and loses its memory. The scenario measures the time until writes resume, and checks for lost
 * writes.
 */
import { defineStory, every, part, read, write } from "./stories.ts"

export const failover = defineStory(
  {
    name: "replication/failover",
    summary: "Failover: the primary crashes, a quorum elects a new one, and no acknowledged write is lost.",
    parts: part(),
    expects: "holds",
    about: ["acknowledged-writes-survive", "one-primary-per-epoch", "converges", "failover-under-load"],
    opening: { at: 1_300_000, question: "n1 loses power. Who takes the next write?", selects: "n1" },
  },
  () => ({
    lines: [
      every(40, 80, (at, nth) => write(at, 1, nth % 2), 100),
      every(90, 35, (at, nth) => read(at, 2, nth, nth % 2), 130),
    ],
    faults: "crash:n1=torn@1500+1500",
    calmAt: 4000,
    until: 20_000,
  }),
)
