/**
 * Asynchronous replication as in the articles: "saved" means "on the primary's own disk" (001:77, 004:104).
 * Replication lags by 200 ms, so some acknowledged write is always on the primary alone. No invariant is violated
 * until the primary crashes.
 */
import { defineStory, every, part, read, write } from "./stories.ts"

export const lostWrite = defineStory(
  {
    name: "replication/lost-write",
    aliases: ["replication/promise"],
    summary: "Asynchronous replication: replicas lag by 200 ms, so a primary crash loses acknowledged writes.",
    parts: part({
      design: { ack: "local", promote: "latest" },
      parameters: { lag: 200 },
      topology: { remote: [5000, 15_000], clients: ["east"] },
    }),
    expects: "violated",
    needsFault: true,
    about: ["acknowledged-writes-survive"],
    opening: { at: 1_900_000, question: "Press x. Are they all still there?" },
  },
  () => ({
    lines: [
      every(60, 95, (at, nth) => write(at, 1, nth % 2), 1000),
      every(400, 14, (at, nth) => read(at, 2, nth, nth % 2), 1230),
    ],
    calmAt: 7000,
    until: 20_000,
  }),
)
