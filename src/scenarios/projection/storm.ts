/** Random faults against the correct event store and its consumers. The matrix uses this scenario. */
import { defaultStormOptions } from "#run"
import { projection } from "#systems"
import { add, ask, defineStory, every, part } from "./stories.ts"

/** Commands compete with reports for the CPU, and a full table scan takes longer than any timeout. */
const noticeable = { query: 1, report: 400, fill: 60 }

export const projectionStorm = defineStory(
  {
    name: "projection/storm",
    summary: "The event store, its projections and its migrations run under random faults.",
    parts: part({
      parameters: { clients: 4, views: 2, work: 4, sink: 1, catalogue: 1, migration: 1, hold: 20, ...noticeable },
      // Slow disks make crashes likely to interrupt a write.
      topology: { sync: [2000, 20_000] },
    }),
    expects: "holds",
    about: projection.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(70, 30, (at, nth) =>
        add(at, 1 + (nth % 2), nth % 3, {
          product: nth % 3,
          build: nth % 4 === 1 ? 1 : 2,
          currency: nth === 12 ? "XTS" : "EUR",
        }),
      ),
      every(70, 32, (at, nth) => ask(at, 1, { _tag: "show", payment: (nth >> 1) % 3, view: nth % 2 }), 40),
      every(300, 7, (at, nth) => ask(at, 3, { _tag: "act", users: 2 + (nth % 4) }), 20),
      every(60, 30, (at, nth) => ask(at, 3, { _tag: "price", order: nth % 4, euros: 10 + nth }), 10),
      every(130, 14, (at, nth) => ask(at, 3, { _tag: "quote", order: nth % 4 }), 50),
      every(190, 10, (at, nth) => ask(at, 4, { _tag: "bill", order: nth % 4 }), 70),
      every(280, 8, (at, nth) => ask(at, 2, { _tag: "label", product: nth % 3 }), 30),
      every(310, 8, (at, nth) => ask(at, 2, { _tag: "look", product: nth % 3 }), 90),
      // Items are added during this report, before the first fault.
      ask(100, 4, { _tag: "report" }),
      // A payment is settled and shown before the first fault.
      add(240, 4, 6),
      ask(280, 4, { _tag: "settle", payment: 6 }),
      ask(320, 4, { _tag: "show", payment: 6, view: 0 }),
      // A user is renamed while a view that lacks their latest payment is down.
      add(740, 4, 4),
      ask(800, 4, { _tag: "rename", user: 1 }),
      ask(915, 4, { _tag: "report" }),
      ask(1150, 2, { _tag: "rebuild", view: 0 }),
      every(35, 5, (at) => add(at, 4, 5), 1230),
      ask(1500, 2, { _tag: "withdraw", product: 1 }),
      ask(1700, 1, { _tag: "settle", payment: 2 }),
      ask(1900, 4, { _tag: "rebuild", view: 1 }),
      // The client that labels a product cannot reach the new product store.
      ask(2200, 4, { _tag: "label", product: 7 }),
    ],
    faults: [
      "crash:ops@400+200",
      "crash:p1@700+200",
      "bounce:p1@1005",
      "crash:store@1400+150",
      "loss:*->*=15%@1600+500",
      "pause:olap@1800+300",
      "cut:c4->products@2200+300",
    ].join(","),
    calmAt: 2600,
    until: 25_000,
  },
  // Keep the parameters fixed, so that every component is present and can be interrupted.
  { ...defaultStormOptions, millis: 3000, operations: 60, parameters: [] },
)
