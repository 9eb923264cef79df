/**
 * A consumer pauses in the middle of a batch, its session expires, and its partition is reassigned. Without fencing,
 * it resumes the batch although another consumer has moved on.
 */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { partitionedLog } from "#systems"

export const rebalance = defineStory(
  {
    name: "partitioned-log/rebalance",
    aliases: ["queue/rebalance"],
    summary: "Zombie consumer: a paused consumer resumes its batch after its partition was reassigned.",
    parts: partOf(partitionedLog)({ design: { fence: "none" }, parameters: { work: 60 } }),
    expects: "violated",
    about: ["consumed-in-order"],
    opening: { at: 900_000, question: "reader1 freezes. What does it do when it wakes?", selects: "reader1" },
  },
  {
    lines: [every(45, 60, (at, nth) => ({ at, client: 1, call: { _tag: "append", key: nth % 5 } }), 500)],
    faults: "pause:reader1@1s+1800",
    calmAt: 4000,
    until: 20_000,
  },
  { ...defaultStormOptions, parameters: ["clients"] },
)
