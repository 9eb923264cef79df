/**
 * With anycast, there is no DNS record to expire: the network routes each user to the nearest region that announces
 * the address. Here a region's routers keep announcing it although its servers are down.
 */
import { defineStory, every, part, visit } from "./stories.ts"

export const anycastBlackHole = defineStory(
  {
    name: "geodns/anycast-black-hole",
    aliases: ["geodns/announced-for-ever"],
    summary: "Anycast black hole: a region's servers are down, but its routers still announce the address.",
    parts: part({
      design: { address: "static-anycast" },
      parameters: { users: 20, pace: 1000, patience: 500, probe: 1000, ttl: 5000, warm: 5000 },
    }),
    expects: "violated",
    about: ["users-reach-a-live-region"],
    opening: { at: 9_500_000, question: "us-east loses power. Where does the address lead?", selects: "us-east" },
  },
  {
    lines: [every(1000, 38, (at) => visit(at, 1), 500)],
    faults: "crash:us-east@10s+25s",
    calmAt: 40_000,
    until: 100_000,
  },
  { millis: 10_000, operations: 10, faults: 4, settleMillis: 60_000, parameters: ["clients"] },
)
