/** Random faults against the correct queue. The matrix uses this scenario. */
import { defaultStormOptions } from "#run"
import { queue } from "#systems"
import { every, part, publish, tell } from "./stories.ts"

export const queueStorm = tell(
  {
    name: "queue/storm",
    summary: "The message queue runs under random faults.",
    // Slow disks make crashes likely to interrupt a write. There are 2 consumer groups, a small queue limit, and
    // replication lag.
    parts: part({
      parameters: { groups: 2, depth: 5, work: 30, lag: 30 },
      topology: { sync: [2000, 20_000] },
    }),
    expects: "holds",
    about: queue.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(150, 20, (at, nth) => publish(at, 1, { poison: nth === 1 }), 20),
      every(170, 18, (at, nth) => publish(at, 2, { delay: nth % 3 === 0 ? 300 : 0 }), 90),
    ],
    faults: "crash:b1=torn@800+300,crash:w1@1200+500,loss:*->*=30%@1500+600,pause:w2@1800+500,crash:db@2500+300",
    calmAt: 3300,
    until: 30_000,
  },
  { ...defaultStormOptions, millis: 2000, faults: 16, parameters: ["clients", "tries"] },
)
