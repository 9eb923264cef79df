/** Random faults against the correct flush of a list. The matrix uses this scenario. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { list } from "#systems"

interface Call {
  readonly _tag: "push" | "read"
  readonly count?: number
}

export const listStorm = defineStory(
  {
    name: "list/storm",
    summary: "Two jobs flush a list under random faults.",
    // Slow disks make crashes likely to interrupt a write.
    parts: partOf(list)({ parameters: { flushers: 2 }, topology: { sync: [2000, 20_000] } }),
    expects: "holds",
    about: list.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every<Call>(100, 30, (at, nth) => ({ at, client: 1 + (nth % 2), call: { _tag: "push", count: 1 } }), 40),
      every<Call>(900, 4, (at) => ({ at, client: 2, call: { _tag: "read" } }), 500),
    ],
    faults: "crash:list=torn@800+300,loss:*->*=10%@1500+600,pause:f1@1800+500,crash:db@2500+300",
    calmAt: 3300,
    until: 30_000,
  },
  { ...defaultStormOptions, parameters: ["clients"] },
)
