/**
 * A user saves a profile, reloads the page, and sees the old one. The articles' fix is a cookie: read from the
 * primary for 2 s after a write (003:60). That fails when the lag exceeds 2 s; tracking the log position does not.
 */
import { defineStory, part, read, write } from "./stories.ts"

export const readYourWrites = defineStory(
  {
    name: "replication/read-your-writes",
    aliases: ["replication/own-write"],
    summary: "Read-your-writes: after 2 s on the primary, a client reads from a replica that lacks its write.",
    parts: part({ design: { read: "cookie" } }),
    expects: "violated",
    about: ["read-your-writes"],
    opening: { at: 850_000, question: "n2 is cut off. Does c1 still read what it has written?", selects: "n2" },
  },
  () => ({
    lines: [write(100, 1), read(150, 1, 1), write(1000, 1), read(1050, 1, 2), read(3300, 1, 1), read(3400, 1, 2)],
    // One replica is partitioned from the others, but clients can still reach it.
    faults: "partition:n2|n1+n3@900+3s",
    calmAt: 4000,
    until: 20_000,
  }),
)
