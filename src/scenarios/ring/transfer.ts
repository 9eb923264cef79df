/**
 * The application debits one shard and credits another, in two separate updates. The credit may be rejected or never
 * sent.
 */
import { every, part, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

export const transfer = tell(
  {
    name: "ring/transfer",
    summary: "Cross-shard transfer: without two-phase commit or a saga, a failure between 2 updates loses money.",
    parts: part({ design: { transfer: "naive" }, parameters: { shards: 3, spare: 1, people: 6, clients: 3 } }),
    expects: "violated",
    about: ["transfers-keep-the-total"],
    opening: { at: 600_000, question: "s1 loses power amid transfers. Is any money lost?", selects: "s1" },
  },
  {
    // All users pay the first one, whose account has a balance limit. The limit is not checked before the debit.
    lines: [
      every(
        90,
        12,
        (at, nth) => ({
          at,
          client: 1 + (nth % 3),
          call: { _tag: "transfer", from: 1 + (nth % 5), to: 0, amount: 30 },
        }),
        300,
      ),
    ],
    faults: "crash:s1@700+300",
    calmAt: 3000,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
