/**
 * Writes come three times as fast as replicas can apply them (003:55). Their backlog grows for as long as that goes on, and whoever reads
 * there sees an ever older past. Faster disks move the limit; a primary that refuses writes while a replica is behind keeps one.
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
