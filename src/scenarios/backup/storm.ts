/**
 * Random faults against the backup system: 2 simulated days of faults and 4 of recovery. The matrix uses this
 * scenario.
 */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { backup } from "#systems"

interface Call {
  readonly _tag: string
  readonly hoursAgo?: number
}

export const backupStorm = defineStory(
  {
    name: "backup/storm",
    summary: "A database, its standby and its archive run under random faults for 2 simulated days.",
    // Keep the default disk speed: at 1 s per hour, a slow disk would take simulated minutes per write.
    parts: partOf(backup)(),
    expects: "holds",
    about: backup.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every<Call>(2000, 23, (at) => ({ at, client: 1, call: { _tag: "transfer" } }), 1000),
      every<Call>(10_000, 4, (at) => ({ at, client: 2, call: { _tag: "restore", hoursAgo: 3 } }), 9500),
      // Only a restore of the latest state shows whether the recovery point objective is met.
      every<Call>(20_000, 2, (at) => ({ at, client: 2, call: { _tag: "restore", hoursAgo: 0 } }), 15_500),
    ],
    faults: "cut:primary->archive@10s+3s,wipe:primary@30s+500ms",
    calmAt: 48_000,
    until: 144_000,
  },
  { ...defaultStormOptions, millis: 48_000, settleMillis: 96_000, operations: 100 },
)
