/**
 * "Producer goes down ... no messages are lost" (004:617). The shop writes the order to its database, then publishes
 * it to the queue. A lost message or a crash can come between the two.
 */
import { defineStory, every, partOf } from "#run"
import { checkout } from "#systems"

const order = (client: number) => (at: number) => ({ at, client, call: { _tag: "order", declines: "" } })

export const outbox = defineStory(
  {
    name: "checkout/outbox",
    aliases: ["queue/outbox"],
    summary: "Dual write: without a transactional outbox, the shop saves an order but its event is lost.",
    parts: partOf(checkout)({ design: { outbox: "write-then-enqueue" }, topology: { sync: [5000, 15_000] } }),
    expects: "violated",
    about: ["row-and-event-agree"],
    opening: { at: 850_000, question: "shop hardly reaches the queue. Does every order get there?", selects: "shop" },
  },
  {
    lines: [every(15, 100, order(1), 500), every(15, 100, order(2), 507)],
    faults: "loss:shop->b1=45%@900+600,crash:shop@1200+300",
    calmAt: 2500,
    until: 20_000,
  },
)
