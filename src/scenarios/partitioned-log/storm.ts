/** Random faults against the correct partitioned log. The matrix uses this scenario. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { partitionedLog } from "#systems"

export const partitionedLogStorm = defineStory(
  {
    name: "partitioned-log/storm",
    summary: "The partitioned log runs under random faults.",
    // Slow disks make crashes likely to interrupt a write.
    parts: partOf(partitionedLog)({ parameters: { readers: 3, work: 30 }, topology: { sync: [2000, 20_000] } }),
    expects: "holds",
    about: partitionedLog.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(80, 35, (at, nth) => ({ at, client: 1 + (nth % 2), call: { _tag: "append", key: nth % 5 } }), 60),
      every(850, 4, (at, nth) => ({ at, client: 2, call: { _tag: "read", key: nth % 4 } }), 650),
    ],
    faults: "crash:broker1=torn@800+300,loss:*->*=10%@1500+600,pause:reader2@1800+500,crash:database@2500+300",
    calmAt: 3300,
    until: 30_000,
  },
  { ...defaultStormOptions, millis: 2000, faults: 16, parameters: ["clients"] },
)
