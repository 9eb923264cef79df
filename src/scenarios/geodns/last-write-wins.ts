/**
 * "Conflict resolution needed for master-master" (004:498). The clock of us-east is 200 ms fast. Its writes silently
 * overwrite writes that other regions make up to 200 ms later.
 */
import { change, defineStory, every, part } from "./stories.ts"

export const lastWriteWins = defineStory(
  {
    name: "geodns/last-write-wins",
    summary: "Last-write-wins: one region's clock is 200 ms fast, so the later of 2 writes is discarded.",
    parts: part({ design: { merge: "wall-clock" }, parameters: { users: 0, documents: 1 } }),
    expects: "violated",
    about: ["no-change-yields-to-an-earlier-one"],
    opening: { at: 1_450_000, question: "The clock of us-east is fast. Whose change stays?", selects: "us-east" },
  },
  {
    lines: [
      every(1000, 10, (at) => change(at, 1, "status"), 500),
      every(1000, 10, (at) => change(at, 2, "status"), 650),
    ],
    faults: "skew:us-east=+200ms@0",
    calmAt: 11_000,
    until: 20_000,
  },
  { millis: 8000, operations: 60, faults: 10, settleMillis: 12_000, parameters: ["clients"] },
)
