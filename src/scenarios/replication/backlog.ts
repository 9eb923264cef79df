/**
 * Writes arrive 3× faster than replicas can apply them (003:55). The backlog grows for as long as this lasts, and
 * reads from replicas become ever more stale. Faster disks only raise the threshold. Backpressure from the primary
 * bounds the lag.
 */
import { defineStory, every, part, read, write } from "./stories.ts"

export const slowReplicas = defineStory(
  {
    name: "replication/backlog",
    summary: "Replication lag: writes arrive 3× faster than replicas apply them, so the backlog grows.",
    parts: part({ design: { backlog: "unbounded" }, parameters: { apply: 60 } }),
    expects: "violated",
    about: ["converges"],
    opening: { at: 900_000, question: "n2 applies a third of what n1 writes. Will it ever catch up?", selects: "n2" },
  },
  () => ({
    lines: [
      every(20, 200, (at, nth) => write(at, 1, nth % 2), 500),
      every(200, 20, (at, nth) => read(at, 2, nth, nth % 2), 530),
    ],
    calmAt: 4500,
    until: 8000,
  }),
)
