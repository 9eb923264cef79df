/**
 * "Scenario: US-East data center experiences a power outage" (004:462). The articles call the failover instant. It takes half a
 * minute until most probers have asked three times in vain, and up to another minute until a user's cache has run out; the
 * region next door has 2.33 times its load then. Orders go on after half a second, for whoever still has a region.
 */
import { buy, defineStory, every, part } from "./stories.ts"

export const regionLost = defineStory(
  {
    name: "geodns/region-lost",
    summary: "DNS failover: a region with 40 % of the users fails, and cached records still point to it.",
    parts: part({ parameters: { users: 40, pace: 2000, warm: 60_000, orders: 1 } }),
    expects: "holds",
    about: ["users-reach-a-live-region"],
    opening: {
      at: 119_000_000,
      question: "us-east loses power. For how long will its users go there?",
      selects: "us-east",
    },
  },
  {
    lines: [every(1000, 260, (at) => buy(at, 2), 500)],
    faults: "power:us-east@120300ms+180s",
    calmAt: 310_000,
    until: 700_000,
  },
  // A storm of minutes: what it breaks takes minutes to notice.
  { millis: 60_000, operations: 10, faults: 4, settleMillis: 400_000, parameters: ["clients"] },
)
