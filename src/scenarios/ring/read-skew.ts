/**
 * Two-phase commit applies both halves of a transfer or neither, but each shard learns the decision at a different
 * time. An audit that sums the balances in between sees only one half. This needs no fault.
 */
import { every, part, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const readSkew = tell(
  {
    name: "ring/read-skew",
    aliases: ["ring/audit"],
    summary: "Read skew: an audit sums balances during cross-shard transfers and finds the wrong total.",
    parts: part({
      design: { audit: "balances" },
      parameters: { shards: 3, spare: 1, people: 6, clients: 4 },
      topology: { sync: [4000, 12_000] },
    }),
    expects: "violated",
    about: ["every-audit-finds-the-total"],
    opening: { at: 500_000, question: "Six accounts hold 600. What does c4 find when it adds them up?", selects: "c4" },
  },
  {
    lines: [
      every(
        90,
        24,
        (at, nth) => ({
          at,
          client: 1 + (nth % 3),
          call: { _tag: "transfer", from: nth % 6, to: (nth + 3) % 6, amount: 30 },
        }),
        300,
      ),
      every(50, 40, (at) => ({ at, client: 4, call: { _tag: "audit" } }), 600),
    ],
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
