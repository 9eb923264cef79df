/**
 * "One master, slaves in each region" (004:497). The lines between the regions are cut, and every region is alive: whoever
 * misses the master takes its place, and all of them take orders. When the lines are back, one of them is right.
 */
import { buy, defineStory, every, part } from "./stories.ts"

export const splitBrain = defineStory(
  {
    name: "geodns/split-brain",
    aliases: ["geodns/two-actives"],
    summary: "Split brain: during a partition, regions promote themselves and take orders at the same time.",
    parts: part({ design: { promote: "at-once", ack: "async" }, parameters: { users: 0, clients: 4, orders: 1 } }),
    expects: "violated",
    about: ["one-active-region-per-epoch"],
    opening: {
      at: 3_900_000,
      question: "us-west is cut off, but alive. How many regions take orders?",
      selects: "us-west",
    },
  },
  {
    lines: [1, 2, 3, 4].map((client) => every(400, 20, (at) => buy(at, client), 1000 + 90 * client)),
    faults: "partition:ap-southeast|us-east+us-west+eu-west@4s+4s,partition:us-west|us-east+eu-west@4s+4s",
    calmAt: 10_000,
    until: 30_000,
  },
  { millis: 8000, operations: 60, faults: 10, settleMillis: 30_000, parameters: ["clients"] },
)
