/** A failed query never returns its connection. After 20 failures the pool is empty, and only a restart helps. */
import { defineStory, every, partOf } from "#run"
import { web } from "#systems"
import { busy } from "./stories.ts"

export const leakedConnections = defineStory(
  {
    name: "web/leaked-connections",
    summary: "Connection leak: the network drops responses for 5 s, and each failed query keeps its connection.",
    parts: partOf(web)({ design: { pool: "leaky" } }),
    expects: "violated",
    about: ["connections-are-returned"],
    opening: {
      at: 1_900_000,
      question: "Answers from db to server are lost. Do connections come back?",
      selects: "db->server",
    },
  },
  {
    lines: [every(100, 100, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "buy" } }))],
    faults: "loss:db->server=50%@2s+5s",
    calmAt: 10_000,
    until: 40_000,
  },
  busy,
)
