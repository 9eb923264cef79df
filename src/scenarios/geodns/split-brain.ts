/**
 * "One master, slaves in each region" (004:497). The regions are partitioned, but all are up. Each region that cannot
 * reach the primary promotes itself, and all of them accept orders. After the partition heals, only one history
 * survives.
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
