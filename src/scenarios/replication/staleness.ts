/**
 * Replicas lag by 40 ms and a profile changes every 500 ms, so 8 % of reads are stale (003:78). That holds for other
 * users. An author who reads right after writing always falls inside the lag window.
 */
import { defineStory, every, part, read, write } from "./stories.ts"

/** A time in [0, 500) ms. Steps of the golden ratio spread successive values evenly. */
const spread = (nth: number): number => (nth * 309) % 500

export const staleness = defineStory(
  {
    name: "replication/staleness",
    summary: "Stale reads: with 40 ms of lag, 8 % of reads are stale, and so is every read right after a write.",
    parts: part({
      design: { read: "any", ack: "local" },
      parameters: { clients: 2 },
      topology: { local: [300, 700], remote: [300, 700], sync: [1000, 1000] },
    }),
    expects: "violated",
    about: ["read-your-writes"],
    opening: { at: 1_450_000, question: "n2 is 40 ms behind. Does c1 read what it has just written?", selects: "n2" },
  },
  () => ({
    lines: [
      every(500, 120, (at) => write(at, 1), 1000),
      // The author's page reloads 20 ms after every 10th write.
      every(5000, 12, (at) => read(at, 1, 1), 1520),
      every(500, 120, (at, nth) => read(at + spread(nth), 2, 1), 1000),
    ],
    // Replication links have 40 ms of latency, while clients are close to all nodes.
    faults: "latency:n1->n2=40ms@0,latency:n1->n3=40ms@0",
    calmAt: 62_000,
    until: 75_000,
  }),
)
