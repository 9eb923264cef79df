/** Two copies are a majority of 3 nodes. After an operator adds 2 more nodes for safety, two copies are a minority. */
import { defineStory, every, part, read, write } from "./stories.ts"

export const twoOfFive = defineStory(
  {
    name: "replication/two-of-five",
    summary: "Quorum size: 2 of 5 nodes acknowledge a write, and the other 3 elect a primary without it.",
    parts: part({ design: { ack: "two" }, parameters: { nodes: 5 } }),
    expects: "violated",
    about: ["acknowledged-writes-survive"],
    opening: { at: 950_000, question: "n1 and n2 are cut off. Is it permanent what they save?", selects: "n1" },
  },
  () => ({
    lines: [
      every(60, 50, (at, nth) => write(at, 1, nth % 2), 100),
      every(110, 25, (at, nth) => read(at, 2, nth, nth % 2), 140),
    ],
    faults: "partition:n1+n2|n3+n4+n5@1000+2s",
    calmAt: 3500,
    until: 20_000,
  }),
)
