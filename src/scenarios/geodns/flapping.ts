/**
 * Half of the probes to one region are lost, and the name server acts on every single result. Users move back and
 * forth.
 */
import { defineStory, every, part, visit } from "./stories.ts"

export const flapping = defineStory(
  {
    name: "geodns/flapping",
    summary: "Flapping: a link loses 50 % of the health probes, so DNS moves users back and forth.",
    parts: part({ design: { health: "each-probe" }, parameters: { ttl: 10_000, probe: 5000, warm: 5000 } }),
    expects: "violated",
    about: ["no-flapping"],
    opening: {
      at: 95_500_000,
      question: "Half of the probes to us-east are lost. Is it up or down?",
      selects: "us-east",
    },
  },
  {
    lines: [every(2000, 100, (at) => visit(at, 1), 500)],
    faults: "loss:us-east->*=50%@20s+160s",
    calmAt: 210_000,
    until: 300_000,
  },
  { millis: 60_000, operations: 5, faults: 6, settleMillis: 100_000, parameters: ["clients"] },
)
