/** The scenarios of the `checkout` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import { withFrequentSnapshots } from "#systems/replication"
import * as cards from "./cards.ts"
import { checkout } from "./index.ts"

/**
 * The call to the payment service times out, and the checkout reports a failure. The payment succeeded, and only the
 * response is late. A customer who treats the timeout as a failure pays again.
 */
const chargedTwice = defineScenario({
  system: checkout,
  name: "checkout/charged-twice",
  summary: "Idempotency key: a payment succeeds just after the 1 s timeout, and the retry charges again.",
  design: { payment: "timeout-is-failure" },
  parameters: { timeout: 1000 },
  topology: { clients: ["east"] },
  expects: "violated",
  about: ["charged-at-most-once"],
  opening: {
    at: 2900,
    question: "c1 pays, and the response is late. How often is the card charged?",
    selects: "c1",
  },
  card: cards.chargedTwice,
  script: {
    calls: [every(2500, 4, (at) => ({ at, client: 1, call: { _tag: "pay" } }), 500)],
    faults: "latency:db->c1=1001ms@2s+2s",
    calmAt: 12_000,
    until: 25_000,
  },
})

const order = (client: number) => (at: number) => ({ at, client, call: { _tag: "order", declines: "" } })

/**
 * A durable queue cannot keep a message that never reaches it. The shop writes the order to its database, then
 * publishes it to the queue. A lost message or a crash can come between the two.
 */
const outbox = defineScenario({
  system: checkout,
  name: "checkout/outbox",
  summary: "Dual write: without a transactional outbox, the shop saves an order but its event is lost.",
  design: { outbox: "write-then-enqueue" },
  topology: { sync: [5, 15] },
  expects: "violated",
  about: ["row-and-event-agree"],
  opening: {
    at: 850,
    question: "The shop loses messages to its queue. Is every saved order queued?",
    selects: "shop",
  },
  card: cards.outbox,
  script: {
    calls: [every(15, 100, order(1), 500), every(15, 100, order(2), 507)],
    faults: "loss:shop->b1=45%@900+600,crash:shop@1200+300",
    calmAt: 2500,
    until: 20_000,
  },
})

const declined = ["", "charge", "", "ship"]

/** Random faults against the correct checkout. The matrix uses this scenario. */
const checkoutStorm = defineScenario({
  system: checkout,
  summary: "The outbox, the saga and the payments run under random faults.",
  // Slow disks make crashes likely to interrupt a write. Low stock and a short timeout exercise rejections and
  // retries.
  parameters: { work: 30, stock: 4, timeout: 100 },
  topology: { sync: [2, 20] },
  script: {
    calls: [
      every(250, 12, (at, nth) => ({ at, client: 1, call: { _tag: "order", declines: declined[nth % 4] } }), 110),
      every(200, 15, (at) => ({ at, client: 2, call: { _tag: "pay" } }), 130),
      every(700, 4, (at) => ({ at, client: 1, call: { _tag: "statement" } }), 950),
    ],
    faults:
      "crash:b1=torn@800+300,crash:w1@1200+500,loss:*->*=10%@1500+600,pause:w2@1800+500,crash:db@2400+300,cut:db->c2@2700+300",
    calmAt: 3300,
    until: 30_000,
  },
  storm: { millis: 2000, randomFaults: 16, parameters: ["clients"] },
})

export const scenarios: readonly Scenario[] = [
  chargedTwice,
  outbox,
  { ...checkoutStorm, inputs: checkoutStorm.inputs.map(withFrequentSnapshots) },
]
