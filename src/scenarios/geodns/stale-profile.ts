/**
 * "User updates profile in US-East data center. Connection to US-East lost. User routed to EU-West data center.
 * EU-West needs the updated profile data" (004:487 to 490). The new region does not have the update, and returns the
 * old profile.
 */
import { change, defineStory, every, look, part } from "./stories.ts"

export const staleProfile = defineStory(
  {
    name: "geodns/stale-profile",
    aliases: ["geodns/profile-follows-user"],
    summary: "Stale read after failover: a user moves to a region that lacks their latest profile update.",
    parts: part({
      design: { session: "local" },
      parameters: { users: 0, documents: 1, ttl: 1000, probe: 500, patience: 1000 },
    }),
    expects: "violated",
    about: ["sessions-see-their-own-changes"],
    opening: {
      at: 900_000,
      question: "us-east saves a profile, and is lost. Is the profile still there?",
      selects: "us-east",
    },
  },
  {
    lines: [
      change(1000, 1, "profile"),
      change(5000, 1, "profile"),
      every(1000, 8, (at) => look(at, 1, "profile"), 6000),
    ],
    // First the next region is partitioned, which goes unnoticed because another region has a copy. Then the home
    // region fails.
    faults: "partition:us-west|us-east+eu-west+ap-southeast@4900+10s,power:us-east@5100+10s",
    calmAt: 16_000,
    until: 40_000,
  },
  { millis: 8000, operations: 60, faults: 10, settleMillis: 12_000, parameters: ["clients"] },
)
