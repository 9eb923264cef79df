/**
 * "Payment service timeout after 1000ms. Checkout failed for user 789" (004:714 to 717). The payment succeeded, and
 * only the response is late. A customer who treats the timeout as a failure pays again.
 */
import { defineStory, every, partOf } from "#run"
import { checkout } from "#systems"

export const chargedTwice = defineStory(
  {
    name: "checkout/charged-twice",
    aliases: ["queue/charged-twice"],
    summary: "Idempotency key: a payment succeeds just after the 1 s timeout, and the retry charges again.",
    parts: partOf(checkout)({
      design: { payment: "timeout-is-failure" },
      parameters: { patience: 1000 },
      topology: { clients: ["east"] },
    }),
    expects: "violated",
    about: ["charged-at-most-once"],
    opening: {
      at: 2_900_000,
      question: "c1 pays, and the answer is late. How often is the card charged?",
      selects: "c1",
    },
  },
  {
    lines: [every(2500, 4, (at) => ({ at, client: 1, call: { _tag: "pay" } }), 500)],
    faults: "latency:db->c1=1001ms@2s+2s",
    calmAt: 12_000,
    until: 25_000,
  },
)
