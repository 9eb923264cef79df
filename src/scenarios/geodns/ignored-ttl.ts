/**
 * The DNS record has a TTL of 1 minute. One resolver caches it for 10 minutes, and sends its users to a failed
 * region.
 */
import { defineStory, every, part, visit } from "./stories.ts"

export const ignoredTtl = defineStory(
  {
    name: "geodns/ignored-ttl",
    aliases: ["geodns/resolver-overstays"],
    summary: "Ignored TTL: one resolver keeps sending its users to a failed region for 10 minutes.",
    parts: part({ design: { cache: "ignore-ttl" }, parameters: { users: 20, pace: 4000 } }),
    expects: "violated",
    about: ["users-reach-a-live-region"],
    opening: {
      at: 99_000_000,
      question: "us-east loses power. For how long will its users go there?",
      selects: "us-east",
    },
  },
  {
    lines: [every(10_000, 30, (at) => visit(at, 1), 500)],
    faults: "power:us-east@100s",
    calmAt: 310_000,
    until: 700_000,
  },
  { millis: 200_000, operations: 5, faults: 3, settleMillis: 800_000, parameters: ["clients"] },
)
