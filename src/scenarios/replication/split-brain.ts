/**
 * The old primary is partitioned, not dead (004:104 omits this case). Without epochs elected by a majority, two nodes
 * act as primary.
 */
import { defineStory, every, part, read, write } from "./stories.ts"

export const splitBrain = defineStory(
  {
    name: "replication/split-brain",
    aliases: ["replication/two-primaries"],
    summary: "Split brain: during a partition, nodes promote themselves to primary without a quorum.",
    parts: part({ design: { promote: "latest" } }),
    expects: "violated",
    about: ["one-primary-per-epoch"],
    opening: { at: 700_000, question: "n1 is cut off, but alive. How many primaries will there be?", selects: "n1" },
  },
  () => ({
    lines: [
      every(50, 60, (at, nth) => write(at, 1, nth % 2), 100),
      every(110, 25, (at, nth) => read(at, 2, nth, nth % 2), 140),
    ],
    // Partition the primary from the replicas, and the replicas from each other.
    faults: "partition:n1|n2+n3@800+2s,partition:n2|n3@800+1500",
    calmAt: 3500,
    until: 20_000,
  }),
)
