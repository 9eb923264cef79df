/** The explanation cards of the `backup` scenarios. */
import { facts, responses, stored } from "#simulator/kit"
import {
  type CardSpec,
  chart,
  firstFaultOf,
  lanes,
  mark,
  prose,
  type Recording,
  required,
  spansOf,
} from "#simulator/run"
import {
  Archive,
  BackupFinished,
  BackupStarted,
  type Change,
  Ledger,
  Log,
  PrimaryStarted,
  restorable,
} from "./point-in-time-recovery.ts"

/** A second of a run stands for an hour. Views get their times multiplied by this, so that their axes show hours. */
const secondsPerHour = 3600

const axisOf = (frame: { readonly from: number; readonly to: number }) => ({ ...inHours(frame), scale: secondsPerHour })

const inHours = <A extends { readonly from: number; readonly to?: number }>(interval: A): A => ({
  ...interval,
  from: interval.from * secondsPerHour,
  ...(interval.to !== undefined && { to: interval.to * secondsPerHour }),
})

const transactionsIn = (changes: readonly Change[]) => changes.filter(({ kind }) => kind === "commit").length

/** What the archive holds at each read: its intact files, and the archived transactions that no restore can reach. */
const archiveStates = responses(Archive, "read").map((reply) => {
  if (!reply.isOk) return undefined
  const { backups, end } = reply.response
  return { backups, end, reachable: restorable(backups).length }
})

/** A chart of the committed transactions that a restore could not recover, as of each hourly read of the archive. */
const exposureChart = (run: Recording, frame: { from: number; to: number }) => {
  const log = run.events(stored(Log)).map(({ value }) => value.value)
  const level = run.events(archiveStates).map(({ at, value: { reachable, end } }) => ({
    at: at * secondsPerHour,
    value: transactionsIn(log.slice(reachable, end)),
  }))
  return chart(
    { title: "transactions that a restore cannot reach", ...axisOf(frame) },
    { label: "unrecoverable", tone: "bad", level },
  )
}

/** The first restore, and the state of each commit in the archive at that time. */
const firstRestoreOf = (run: Recording) => {
  const [restore] = run.operations(Ledger, "restore")
  if (restore === undefined) throw new Error("The run has no restore.")
  const { backups, reachable, end } = run.last(archiveStates, restore.to).value
  const isArchived = (index: number) =>
    backups.some(({ from, changes }) => index >= from && index < from + changes.length)
  const commits = run
    .events(stored(Log))
    .slice(0, end)
    .flatMap(({ at, value }, index) =>
      value.value.kind === "commit" ? { at, isArchived: isArchived(index), isReachable: index < reachable } : [],
    )
  return { at: restore.to, commits, lost: commits.filter(({ isReachable }) => !isReachable) }
}

export const missingSegment: CardSpec = {
  concept: "WAL gap",
  hook: "a restore stops at the first hole",
  headings: ["Delete the log after 1 hour", "Keep the log until it is archived"],
  prefer: "retention=until-archived",
  views: (run) => {
    const frame = { from: 55, to: 67 }
    const { at, commits, lost } = firstRestoreOf(run)
    const archived = commits.map(({ at, isArchived }) => ({
      at,
      value: isArchived ? mark("archived", "info") : mark("deleted", "bad", 1),
    }))
    // With dumps alone, the archive ends at the last full backup.
    const dumpedUntil = run.uses("method=dump") ? commits.at(-1)?.at : undefined
    if (dumpedUntil !== undefined) archived.push({ at: dumpedUntil, value: mark("not archived", "bad") })
    const stop = lost[0]?.at ?? dumpedUntil ?? at
    const restored = [
      { from: 0, to: stop, label: mark("replayed", "ok") },
      ...(stop < at ? [{ from: stop, to: at, label: mark("cannot be replayed", "bad", 2) }] : []),
    ]
    return [
      lanes(
        {
          title: "the write-ahead log (WAL), by the time of writing",
          ...axisOf(frame),
          bands: run.bands("archive unreachable").map(inHours),
        },
        { archive: spansOf(archived).map(inHours), restore: restored.map(inHours) },
      ),
      exposureChart(run, frame),
    ]
  },
  text: (problem, fix) => {
    const { at, commits, lost } = firstRestoreOf(problem)
    const outage = firstFaultOf(fix)
    const deleted = commits.filter(({ isArchived }) => !isArchived)
    return {
      answer: prose`All since hour ${Math.round(lost[0]?.at ?? at)}.`,
      steps: [
        prose`The primary deletes ${deleted.length} unarchived transactions.`,
        prose`A restore stops there: ${lost.length} transactions are lost.`,
      ],
      // The primary deletes a transaction 1 hour after its commit.
      times: { 1: (deleted.at(-1)?.at ?? at) + 1, 2: at },
      why: "A restore replays the log in order, so all log after a gap is useless until the next base backup.",
      fix: prose`Delete a log segment only after the archive has acknowledged it. The restore loses ${firstRestoreOf(fix).lost.length} transactions.`,
      price: prose`The primary keeps ${outage.to - outage.from} hours of log here. A long outage can fill its disk.`,
    }
  },
  read: "Gray and Reuter, Transaction Processing: Concepts and Techniques (1993)",
}

/** The base backups, in the order of their starts. One that never finishes ends at infinity. */
const backupsOf = (run: Recording) => {
  const ends = new Map(run.events(facts(BackupFinished)).map(({ at, value }) => [value.backup, at]))
  return run
    .events(facts(BackupStarted))
    .map(({ at, value }) => ({ from: at, to: ends.get(value.backup) ?? Number.POSITIVE_INFINITY }))
}

/** The greatest age that the data of the newest finished backup reaches, in hours. */
const oldestOf = (run: Recording) =>
  Math.max(...backupsOf(run).flatMap(({ to }, nth, all) => (to > run.end ? [] : to - (all[nth - 1]?.from ?? 0))))

/** One lane for each of the first 4 backups. The first 2 are the steps. */
const backupLanes = (run: Recording) => {
  const backups = backupsOf(run)
  const spans = backups.slice(0, 4).map(({ from, to }, nth) => {
    const overlaps = from < (backups[nth - 1]?.to ?? 0)
    const label = mark(prose`${Math.round(to - from)} h`, overlaps ? "bad" : "ok", nth < 2 ? nth + 1 : undefined)
    return [`backup ${nth + 1}`, [inHours({ from, to, label })]] as const
  })
  return lanes({ title: "when each backup runs", ...axisOf({ from: 0, to: 120 }) }, Object.fromEntries(spans))
}

export const overlappingDumps: CardSpec = {
  concept: "Overlapping jobs",
  hook: "each backup slows the next",
  headings: ["Start a backup every 24 hours", "Wait for the running backup"],
  views: (run, { isFix }) => {
    const month = axisOf({ from: 0, to: run.recoveryAt })
    const durations = backupsOf(run).map(({ from, to }) => ({ at: to * secondsPerHour, value: to - from }))
    return [
      backupLanes(run),
      chart(
        { title: "duration of the latest backup, in hours", ...month, pins: { 3: 0.95 * month.to } },
        { label: run.uses("overlap=skip") ? "alone" : "shares the disk", tone: isFix ? "ok" : "bad", level: durations },
      ),
    ]
  },
  text: (problem, fix) => {
    const started = (run: Recording) => backupsOf(run).filter(({ from }) => from < run.recoveryAt - 1).length
    return {
      answer: prose`They pile up: ${problem.metric("concurrent base backups")} run at once.`,
      steps: [
        prose`Alone, a backup would take ${problem.parameter("hours")} hours.`,
        "The next starts anyway, and both slow down.",
        prose`After ${problem.recoveryAt / 24} days, a backup takes ${problem.metric("last base backup")} hours.`,
      ],
      why: "Each day adds more work than the disk can do in a day, so the backlog only grows.",
      fix: prose`Run 1 backup at a time. The newest is at most ${oldestOf(fix)} hours old instead of ${oldestOf(problem)}.`,
      price: prose`The schedule drifts: ${started(fix)} backups start in ${fix.recoveryAt / 24} days instead of ${started(problem)}.`,
    }
  },
  read: "Beyer et al., Site Reliability Engineering (2016), chapter 24",
}

const transactionsLost = (run: Recording) =>
  run.metric("transactions before the last restart") - run.metric("transactions after the last restart")

/** When the archive is corrupted, when the primary loses its disk, and when it serves again. */
const incidentOf = (run: Recording) => {
  const [corrupted, wiped] = [firstFaultOf(run).from, required(run.bands()[1], "second fault").from]
  return { corrupted, wiped, restored: run.first(facts(PrimaryStarted), wiped).at }
}

export const untested: CardSpec = {
  concept: "Restore testing",
  hook: "silent corruption in the archive",
  headings: ["Never test a restore", "Test a restore every hour"],
  views: (run, { isFix }) => {
    const { corrupted, wiped, restored } = incidentOf(run)
    const frame = { from: 20, to: 74 }
    const repair = backupsOf(run).find(({ from }) => from >= corrupted && from < wiped)
    const archive = repair
      ? [
          { from: 0, to: run.end, label: mark("intact", "ok") },
          { from: corrupted, label: mark(prose`corrupt for ${repair.to - corrupted} h`, "bad") },
        ]
      : [
          { from: 0, to: corrupted, label: mark("intact", "ok") },
          { from: corrupted, to: restored, label: mark("a log file is corrupt", "bad", 1) },
        ]
    const test = repair
      ? { from: repair.from, label: mark("finds it, starts a new backup", "info") }
      : { from: corrupted, to: wiped, label: mark("no test runs", "dim", 2) }
    const loss = mark(prose`disk fails: ${transactionsLost(run)} lost`, isFix ? "warn" : "bad", 3)
    return [
      lanes(
        { title: "from the bit flip to the restore", ...axisOf(frame) },
        {
          archive: archive.map(inHours),
          test: [inHours(test)],
          primary: [inHours({ from: wiped, to: restored, label: loss })],
        },
      ),
      exposureChart(run, frame),
    ]
  },
  text: (problem, fix) => {
    const { corrupted, wiped } = incidentOf(problem)
    const tests = fix.events(responses(Archive, "read").filter(({ from }) => from === "scheduler"))
    const testsPerDay = tests.filter(({ at }) => at > wiped - 24 && at <= wiped).length
    return {
      answer: prose`No. It loses ${transactionsLost(problem)} of ${problem.metric("transactions before the last restart")} transactions.`,
      steps: [
        "A bit flips in an archived log file.",
        prose`Nothing checks the archive for ${wiped - corrupted} hours.`,
        "The disk fails. The restore stops at that file.",
      ],
      why: "Archiving keeps succeeding, so only a restore can reveal the gap. By then the primary's copy is gone.",
      fix: prose`Test a restore every hour, and make a new base backup if it fails. ${transactionsLost(fix)} transactions are lost.`,
      price: prose`The scheduler replays the whole archive ${testsPerDay} times a day.`,
    }
  },
  read: "Beyer et al., Site Reliability Engineering (2016), chapter 26",
}
