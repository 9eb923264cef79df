/** Backup scenarios: data that is missing from the archive, and nightly backups that take too long. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { backup } from "./index.ts"
import { day, hour } from "./point-in-time-recovery.ts"

/** The scripts start on Monday at 00:00. */
const [wednesday, thursday] = [2 * day, 3 * day]

const transfers = (perHour: number) =>
  every(hour / perHour, 83 * perHour, (at) => ({ at, client: 1, call: { _tag: "transfer" } }), hour)
const restore = (at: number, hoursAgo: number) => ({ at, client: 2, call: { _tag: "restore", hoursAgo } })

/** The archive is unreachable on Wednesday from 09:42 to 11:42. */
const missingSegment = defineScenario({
  system: backup,
  name: "backup/missing-segment",
  summary: "WAL gap: the archive is unreachable for 2 hours, and the primary deletes its log after 1 hour.",
  design: { retention: "fixed-time", verify: "none" },
  parameters: { days: 1 },
  expects: "violated",
  about: ["losses-stay-within-the-rpo"],
  opening: {
    at: 57_500,
    question: "primary will not reach archive for 2 hours. What does a later restore lose?",
    selects: "primary",
  },
  card: cards.missingSegment,
  script: {
    calls: [
      transfers(4),
      restore(wednesday + 18 * hour, 0),
      // Restore to Thursday 01:00, Wednesday 23:00 and Wednesday 14:00.
      ...[11, 13, 22].map((hoursAgo, nth) => restore(thursday + 12 * hour + nth, hoursAgo)),
    ],
    faults: "cut:primary->archive@57.7s+2s",
    calmAt: thursday + 13 * hour,
    until: thursday + 37 * hour,
  },
  storm: { operations: 200 },
})

/**
 * A backup is still running when the next one starts, and both compete for the disk. Each overlap makes the next backup
 * slower. With `--param hours=14`, each backup ends before the next one starts.
 */
const overlappingDumps = defineScenario({
  system: backup,
  name: "backup/overlapping-dumps",
  summary: "Overlapping backups: a nightly backup takes 25 hours, and the next one starts before it ends.",
  design: { overlap: "start", verify: "none" },
  parameters: { days: 1, hours: 25 },
  expects: "violated",
  about: ["one-backup-at-a-time"],
  opening: {
    at: 1000,
    question: "A nightly backup of standby takes 25 hours. What happens to later ones?",
    selects: "standby",
  },
  card: cards.overlappingDumps,
  script: { calls: [], calmAt: 30 * day, until: 31 * day },
  storm: { operations: 200 },
})

/** The team takes backups, but never tests a restore. */
const untested = defineScenario({
  system: backup,
  name: "backup/untested",
  summary: "Untested backup: a bit flips in the archive on Tuesday, and the primary loses its disk on Thursday.",
  design: { verify: "none" },
  expects: "violated",
  about: ["losses-stay-within-the-rpo"],
  opening: {
    at: 25_000,
    question: "primary loses its disk. Can an untested backup restore all its data?",
    selects: "primary",
  },
  card: cards.untested,
  script: {
    calls: [transfers(1)],
    faults: "rot:archive@30s,wipe:primary@72s+1s",
    calmAt: 85 * hour,
    until: 85 * hour + day,
  },
  storm: { operations: 200 },
})

/** Random faults against the backup system: 2 simulated days of faults and 4 of recovery. The matrix uses this scenario. */
const backupStorm = defineScenario({
  // Keep the default disk speed: at 1 s per hour, a slow disk would take simulated minutes per write.
  system: backup,
  summary: "A database, its standby and its archive run under random faults for 2 simulated days.",
  script: {
    calls: [
      every(2000, 23, (at) => ({ at, client: 1, call: { _tag: "transfer" } }), 1000),
      every(10_000, 4, (at) => ({ at, client: 2, call: { _tag: "restore", hoursAgo: 3 } }), 9500),
      // Only a restore of the latest state shows whether the recovery point objective is met.
      every(20_000, 2, (at) => ({ at, client: 2, call: { _tag: "restore", hoursAgo: 0 } }), 15_500),
    ],
    faults: "cut:primary->archive@10s+3s,wipe:primary@30s+500ms",
    calmAt: 48_000,
    until: 144_000,
  },
  storm: { millis: 48_000, settleMillis: 96_000, operations: 100 },
})

export const scenarios: readonly Scenario[] = [missingSegment, overlappingDumps, untested, backupStorm]
