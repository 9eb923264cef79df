/** Random faults against the correct GeoDNS design. The matrix uses this scenario. */
import { defaultStormOptions } from "#run"
import { earth, geodns } from "#systems"
import { buy, change, defineStory, every, look, part, visit, type What } from "./stories.ts"

const whats: readonly What[] = ["status", "profile", "cart", "likes"]

export const geodnsStorm = defineStory(
  {
    name: "geodns/storm",
    summary: "GeoDNS and multi-region replication run under random faults.",
    // Scale minutes down to tenths of a second, and distances to 10 %.
    parts: part({
      parameters: {
        clients: 4,
        regions: 3,
        users: 6,
        pace: 200,
        patience: 200,
        room: 120,
        probe: 200,
        failures: 2,
        ttl: 200,
        overstay: 50,
        negative: 4000,
        warm: 800,
        documents: 2,
        orders: 1,
        election: 250,
        rpo: 200,
      },
      topology: {
        clients: ["new-york", "los-angeles", "london", "new-york"],
        remote: [500, 1500],
        earth: { ...earth, microsPerKilometre: earth.microsPerKilometre / 10 },
      },
    }),
    expects: "holds",
    about: geodns.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(
        140,
        27,
        (at, nth) => change(at, 1, whats[(nth + 1) % 4] as What, { slot: (nth >> 2) % 2, undo: nth % 7 === 6 }),
        50,
      ),
      every(140, 27, (at, nth) => look(at, 1, whats[nth % 4] as What), 120),
      change(2130, 4, "status"),
      every(140, 5, (at) => look(at, 4, "status"), 2450),
      every(170, 22, (at, nth) => change(at, 2, whats[nth % 4] as What, { slot: (nth >> 2) % 2 }), 60),
      every(230, 17, (at) => buy(at, 2), 130),
      every(60, 16, (at) => buy(at, 4), 60),
      every(900, 4, (at) => visit(at, 2), 300),
    ],
    // First us-east accepts orders while partitioned. Then us-west is partitioned while us-east, whose clock is fast,
    // fails.
    faults:
      "skew:us-east=+500ms@50+4200,partition:us-east|us-west+eu-west@100+1300,partition:us-west|us-east+eu-west@2000+1000," +
      "power:us-east@2200+700,loss:*->*=30%@3400+500,cut:prober1->*@4000+600",
    calmAt: 4800,
    until: 13_600,
  },
  { ...defaultStormOptions, millis: 2000, operations: 50, settleMillis: 9000, parameters: [] },
)
