/** Random faults against the correct checkout. The matrix uses this scenario. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { checkout } from "#systems"

const declined = ["", "charge", "", "ship"]

export const checkoutStorm = defineStory(
  {
    name: "checkout/storm",
    summary: "The outbox, the saga and the payments run under random faults.",
    // Slow disks make crashes likely to interrupt a write. Low stock and a short timeout exercise rejections and
    // retries.
    parts: partOf(checkout)({ parameters: { work: 30, stock: 4, patience: 100 }, topology: { sync: [2000, 20_000] } }),
    expects: "holds",
    about: checkout.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(250, 12, (at, nth) => ({ at, client: 1, call: { _tag: "order", declines: declined[nth % 4] } }), 110),
      every(200, 15, (at) => ({ at, client: 2, call: { _tag: "pay" } }), 130),
      every(700, 4, (at) => ({ at, client: 1, call: { _tag: "statement" } }), 950),
    ],
    faults:
      "crash:b1=torn@800+300,crash:w1@1200+500,loss:*->*=10%@1500+600,pause:w2@1800+500,crash:db@2400+300,cut:db->c2@2700+300",
    calmAt: 3300,
    until: 30_000,
  },
  { ...defaultStormOptions, millis: 2000, faults: 16, parameters: ["clients"] },
)
