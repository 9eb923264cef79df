/** A torn write: power fails during a log write, and leaves a last record with a valid length but invalid contents. */
import { defineStory, every, part, write } from "./stories.ts"

export const tornTail = defineStory(
  {
    name: "replication/torn-tail",
    summary: "Torn write: a node loses power during a write, and recovery does not verify checksums.",
    parts: part({
      design: { recover: "trust-length" },
      // The disk is slow enough that a write is always in progress.
      topology: { sync: [25_000, 35_000] },
    }),
    expects: "violated",
    about: ["recovers-the-durable-prefix"],
    opening: { at: 300_000, question: "n2 loses power in the middle of a write. What is on its disk?", selects: "n2" },
  },
  () => ({
    lines: [every(12, 180, (at, nth) => write(at, 1 + (nth % 2), nth % 2), 100)],
    faults: [350, 600, 850, 1100, 1350, 1600, 1850, 2100, 2350]
      .map((at, nth) => `crash:n${2 + (nth % 2)}=torn@${at}+100`)
      .join(","),
    calmAt: 2600,
    until: 20_000,
  }),
)
