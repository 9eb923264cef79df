/** The definition of the `backup` system: its parameters, designs, nodes and metrics. */

import { client, defineSystem, facts, gauge, labelFor, labels, maximum, plural } from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { baseBackups, commits, invariants, maxBackupHours, outages, primaryLog } from "./invariants.ts"
import {
  Archive,
  archiveServer,
  Change,
  Contents,
  hour,
  Ledger,
  Primary,
  primary,
  Receipt,
  restore,
  Segment,
  SegmentDeleted,
  scheduler,
  standby,
  TargetMissed,
} from "./point-in-time-recovery.ts"

const finishedBackups = baseBackups.filter(({ hours }) => hours !== undefined)
/** The number of committed transactions before and after each restart of the primary. */
const recovered = primaryLog
  .filter(({ isStart }) => isStart)
  .map(({ log, lost }) => ({ before: commits([...log, ...lost]).length, after: commits(log).length }))

const recordNames = { out: "debit", in: "credit", commit: "commit" }
const formatReceipt = ({ transaction }: typeof Receipt.Type): string => `transaction ${transaction}`
const formatRecords = ({ from, changes }: Segment): string =>
  changes.length === 0 ? "no log records" : `${plural(changes.length, "log record")}, up to ${from + changes.length}`

export const backup = defineSystem({
  name: "backup",
  description:
    "A database archives base backups and its write-ahead log, for point-in-time recovery after a disk is lost.",
  parameters: {
    hours: {
      description: "Duration of a base backup, in hours (1 hour is simulated as 1 s)",
      min: 1,
      max: maxBackupHours,
    },
    days: { description: "Interval between base backups, in days", min: 1, max: 7, default: 7 },
  },
  designs: {
    method: {
      description: "What does the archive contain?",
      values: {
        "base-and-wal": "The archive holds base backups and the write-ahead log, for point-in-time recovery.",
        dump: {
          description: "The archive holds only periodic base backups.",
          breaks: ["losses-stay-within-the-rpo"],
        },
      },
    },
    retention: {
      description: "When does the primary delete a segment of its write-ahead log (WAL)?",
      values: {
        "until-archived": "The primary keeps a WAL segment until it is archived.",
        "fixed-time": {
          description: "The primary deletes a WAL segment after 1 hour, even if it is not archived.",
          breaks: ["losses-stay-within-the-rpo"],
        },
      },
    },
    target: {
      description: "Where does a restore stop?",
      values: {
        transaction: "A restore stops at a transaction boundary.",
        byte: {
          description: "A restore stops at any log position, even in the middle of a transaction.",
          breaks: ["restores-are-exact"],
        },
      },
    },
    source: {
      description: "Which server makes the base backups?",
      values: {
        standby: "The standby makes the base backups.",
        primary: {
          description: "The primary makes the base backups, which compete with writes for its disk.",
          breaks: ["backups-do-not-slow-writes"],
        },
      },
    },
    overlap: {
      description: "What happens when a backup is due while the previous one is still running?",
      values: {
        skip: "A new backup does not start until the previous one has finished.",
        start: {
          description: "A new backup starts on schedule, and overlapping backups compete for the disk.",
          breaks: ["one-backup-at-a-time"],
        },
      },
    },
    verify: {
      description: "Are restores tested?",
      values: {
        restore: "The scheduler tests a restore every hour, and starts a new base backup if that test fails.",
        // Undetected corruption in the archive becomes data loss when the primary's disk is lost too.
        none: {
          description: "Restores are never tested.",
          breaks: ["latest-backup-is-restorable"],
        },
      },
    },
  },
  counterexamples,
  nodes: {
    primary: (context) => primary(context),
    standby: (context) => standby(context),
    archive: archiveServer,
    scheduler: (context) => scheduler(context),
  },
  calls: Ledger,
  client: ({ design }) => ({
    transfer: client(Primary, "primary", { timeout: hour }).transfer,
    restore: ({ hoursAgo }) => restore(hoursAgo, design),
  }),
  invariants,
  metrics: {
    "concurrent base backups": maximum(baseBackups, ({ running }) => running, ""),
    "last base backup": gauge(finishedBackups, ({ hours = 0 }) => Math.round(hours), "hours"),
    "last base backup, share of a day": gauge(finishedBackups, ({ hours = 0 }) => Math.round((100 * hours) / 24), "%"),
    "transactions before the last restart": gauge(recovered, ({ before }) => before, ""),
    "transactions after the last restart": gauge(recovered, ({ after }) => after, ""),
    "last outage": gauge(outages, (hours) => Math.round(hours * 10) / 10, "hours"),
    "log missing before the target": gauge(facts(TargetMissed), ({ hours }) => Math.round(hours * 100) / 100, "hours"),
  },
  labels: [
    labelFor(Change, ({ transaction, kind }) => `${recordNames[kind]} of transaction ${transaction}`),
    labels(
      Ledger,
      { restore: ({ hoursAgo }) => (hoursAgo === 0 ? "restore the latest state" : `restore to ${hoursAgo} h ago`) },
      {
        transfer: formatReceipt,
        restore: ({ rows }) => `${plural(rows.length, "row")} restored`,
      },
    ),
    labels(Primary, { since: ({ from }) => `read the log after record ${from}` }),
    labels(
      Archive,
      { put: (file) => (file.start === null ? `store ${formatRecords(file)}` : "store a base backup") },
      { fence: () => "a new fencing token" },
    ),
    labelFor(Receipt, formatReceipt),
    labelFor(Segment, formatRecords),
    labelFor(Contents, ({ backups }) => plural(backups.length, "intact file")),
    labelFor(SegmentDeleted, ({ upTo }) => `deletes its log up to record ${upTo}`),
    labelFor(TargetMissed, ({ hours }) => `misses its target by ${hours.toFixed(1)} h`),
  ],
  tolerates: { damages: ["wipe", "rot"], drift: 100_000, jump: 10_000 },
})
