/**
 * "Scenario: US-East data center experiences a power outage" (004:462). The articles call the failover instant. In
 * fact, it takes 30 s until most probers have seen 3 failures, and up to 60 s more until a user's DNS cache expires.
 * The next region then has 2.33× its load. Orders resume after 0.5 s for users who can still reach a region.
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
  // Random runs last for minutes, because failures take minutes to detect.
  { millis: 60_000, operations: 10, faults: 4, settleMillis: 400_000, parameters: ["clients"] },
)
