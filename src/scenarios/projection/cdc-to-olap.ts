/**
 * "The operational database streams changes (via CDC - Change Data Capture - or batch export) to the OLAP store"
 * (002:104). A job that polls for timestamps newer than its latest misses a change that started earlier but committed
 * later.
 */
import { add, ask, defineStory, every, part, storms } from "./stories.ts"

export const cdcToOlap = defineStory(
  {
    name: "projection/cdc-to-olap",
    summary: "Change data capture: a job that polls by timestamp misses a change that commits late.",
    parts: part({ design: { capture: "updated-at" }, parameters: { views: 0, sink: 1, clients: 3 } }),
    expects: "violated",
    about: ["the-sink-is-a-prefix"],
    opening: {
      at: 900_000,
      question: "olap asks for what is newer than it has. Does it miss anything?",
      selects: "olap",
    },
  },
  {
    lines: [
      every(45, 40, (at, nth) => add(at, 1, nth % 3), 300),
      every(170, 10, (at) => add(at, 2, 3), 310),
      every(600, 3, (at) => ask(at, 3, { _tag: "report" }), 900),
    ],
    // One instance has a high latency, so its changes commit long after their timestamps.
    faults: "latency:c2->store=120ms@500+1500",
    calmAt: 2400,
    until: 8000,
  },
  storms,
)
