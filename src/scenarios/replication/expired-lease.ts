/**
 * A lease saves the primary a quorum round trip on each read, but must be timed with a monotonic clock. Here the wall
 * clock is set back, so a deposed primary considers its lease still valid.
 */
import { defineStory, part, read, write } from "./stories.ts"

export const expiredLease = defineStory(
  {
    name: "replication/expired-lease",
    aliases: ["replication/old-lease"],
    summary: "Leader lease: a partitioned primary's clock jumps back, so it serves reads on an expired lease.",
    parts: part({ design: { read: "wall-clock-lease" } }),
    expects: "violated",
    about: ["read-your-writes", "monotonic-reads"],
    opening: {
      at: 1_050_000,
      question: "n1 is cut off, and its clock is set back. What does it tell c1?",
      selects: "n1",
    },
  },
  () => ({
    lines: [write(100, 1), read(200, 1, 0), write(2000, 1), read(2600, 1, 0), read(2700, 1, 1), read(2800, 1, 0)],
    faults: "partition:n1|n2+n3@1000+2500,jump:n1=-1m@1100",
    calmAt: 4000,
    until: 20_000,
  }),
)
