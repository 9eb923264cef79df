/**
 * "Failover drills: intentionally fail a data center and verify automatic recovery" (004:516). Each region is shut
 * down in turn, at a planned time. As the article asks, the drill also checks that the data still match (004:517) and
 * that the other regions have enough capacity (004:518). All invariants must hold.
 */
import { buy, change, defineStory, every, look, part } from "./stories.ts"

const regions = ["us-east", "us-west", "eu-west", "ap-southeast"]

/** In seconds. Each region is down for long enough to be detected, and then up for long enough to count as healthy. */
const [first, away, apart] = [20, 25, 55]

export const drill = defineStory(
  {
    name: "geodns/drill",
    summary: "Failover drill: each region is shut down in turn, and the other regions serve its users.",
    parts: part({
      parameters: { users: 20, pace: 1000, room: 300, probe: 2000, ttl: 10_000, warm: 10_000, orders: 1 },
    }),
    expects: "holds",
    about: ["users-reach-a-live-region", "returning-regions-are-eased-in", "regions-converge"],
    opening: { at: 19_000_000, question: "us-east is taken down on purpose. Who notices?", selects: "us-east" },
  },
  {
    lines: [
      every(1500, 155, (at) => buy(at, 2), 500),
      every(2000, 115, (at) => change(at, 1, "cart"), 700),
      every(2000, 115, (at) => look(at, 1, "cart"), 1700),
    ],
    faults: regions.map((region, nth) => `power:${region}@${first + nth * apart}s+${away}s`).join(","),
    calmAt: (first + regions.length * apart) * 1000,
    until: 400_000,
  },
  { millis: 20_000, operations: 10, faults: 4, settleMillis: 100_000, parameters: ["clients"] },
)
