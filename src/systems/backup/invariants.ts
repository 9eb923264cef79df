/** The invariants of the backup system. They read the primary's durable log and the results of restores. */
import * as Effect from "effect/Effect"
import {
  type At,
  always,
  answers,
  atEnd,
  available,
  calls,
  Evidence,
  ends,
  faults,
  returns,
  type Step,
  starts,
  undisturbed,
  type Watch,
} from "#kit"
import { type Fault, faultShape } from "#world"
import { slice } from "./copying.ts"
import { hour, minute } from "./design.ts"
import { baseBackups, commits, type Entry, primaryLog } from "./history.ts"
import { type Change, Ledger, NotInArchive, type Row, sayRow } from "./protocol.ts"
import { restoresMatchTransfers } from "./transfers.ts"

/** The recovery point objective (RPO): data older than this must not be lost. */
const rpo = 15 * minute

const has = (rows: readonly Row[], { transaction, transfer }: Change): boolean =>
  rows.some((row) => row.transaction === transaction && row.transfer === transfer && row.what === "in")

/** Only the primary, the archive and the link between them take part in archiving the log. */
const delaysArchiving = ({ target }: Fault): boolean =>
  !target.split("->").some((end) => /^(standby|scheduler|c\d+)$/.test(end))

/**
 * Returns a function that gives the time up to which writes must be archived, because no fault delayed archiving for
 * long enough. A damaged archive needs a new base backup, which may have to wait for a running backup and for a
 * restore of the primary.
 */
const archivedUntil = (watch: Watch, isServing: () => boolean): (() => number) => {
  const { hours = 1 } = watch.parameters
  let until = 0
  let isDamaged = false
  const settle = () => {
    if (!isServing() || (isDamaged ? peace() <= (3 * hours + 2) * hour : reachable() <= rpo)) return until
    isDamaged = false
    until = watch.now() - rpo
    return until
  }
  watch.on(faults, ({ kind, target }) => {
    settle()
    if (target !== "archive" || !(kind === "wipe" || kind === "rot")) return
    isDamaged = true
    until = 0
  })
  // Subscribe after the handler above, because `undisturbed` resets its fault-free time at each fault.
  const peace = undisturbed(watch)
  const reachable = undisturbed(watch, delaysArchiving)
  return settle
}

export const invariants = {
  "restores-are-exact": always(
    "A point-in-time restore contains every transaction committed by that time, and no other.",
    ({ on, check }) => {
      let known: readonly Entry[] = []
      on(primaryLog, ({ log }) => {
        known = log
      })
      on(answers(Ledger, "restore"), ({ answer: { time, rows } }) => {
        const wanted = new Set(
          commits(known)
            .filter(({ change }) => change.time <= time)
            .flatMap(({ change }) => [sayRow({ ...change, what: "out" }), sayRow({ ...change, what: "in" })]),
        )
        const found = new Set(rows.map(sayRow))
        const missing = [...wanted].find((row) => !found.has(row))
        const extra = [...found].find((row) => !wanted.has(row))
        check(missing === undefined, () => `the restore lacks row ${missing}, which was committed by then`)
        check(extra === undefined, () => `the restore contains row ${extra}, which was not committed by then`)
      })
    },
  ),
  "losses-stay-within-the-rpo": always(
    "A transaction committed while the archive is reachable can be restored 15 minutes later (the recovery point objective).",
    (watch) => {
      let isServing = false
      let known: readonly Entry[] = []
      const until = archivedUntil(watch, () => isServing)
      watch.on(ends, (_, { node }) => {
        if (node === "primary") isServing = false
      })
      let fault: Step = [undefined, ""]
      /** After damage, the archive may begin with a later base backup. With a wrong clock, target times mean nothing. */
      let canGoBack = true
      watch.on(faults, ({ kind, target }, at) => {
        if (["damage", "time"].includes(faultShape(kind).class)) canGoBack = false
        fault = [at, `${target.replace("->", "→")}: ${faultShape(kind).description.split(",")[0]}`]
      })
      const compare = (entries: readonly Entry[], now: At, isThere: (change: Change) => boolean) => {
        const safe = until()
        for (const { change, at } of commits(entries)) {
          if (at.time >= safe) continue
          watch.check(isThere(change), () => ({
            because: `transaction ${change.transaction} is lost`,
            steps: [
              [at, `transaction ${change.transaction} is committed`],
              fault,
              [now, `the restored database lacks transaction ${change.transaction}`],
            ],
          }))
        }
      }
      watch.on(primaryLog, ({ log, lost, isStart }, at) => {
        known = log
        if (isStart) {
          compare(log, at, () => true)
          compare(lost, at, () => false)
        }
        isServing ||= isStart
      })
      watch.on(returns(Ledger, "restore"), ({ call: { hoursAgo }, outcome }, at) => {
        if (outcome._tag === "ok" && hoursAgo === 0) compare(known, at, (change) => has(outcome.value.rows, change))
        if (outcome._tag !== "refused" || (hoursAgo > 0 && !canGoBack)) return
        // A restore may be rejected if the log ends before its target time, but not if the log should reach that far.
        const needed = known.filter((entry) => hoursAgo === 0 || entry.at.time > at.time - hoursAgo * hour + rpo)
        const hasBegun = hoursAgo === 0 || (known[0]?.at.time ?? 0) < at.time - hoursAgo * hour - rpo
        if (hasBegun) compare(needed, at, () => false)
      })
    },
  ),
  "restores-match-transfers": restoresMatchTransfers,
  "backups-do-not-slow-writes": always("A running backup does not slow down writes.", (watch) => {
    const begun = new Map<string, number>()
    const peace = undisturbed(watch)
    watch.on(calls(Ledger, "transfer"), ({ id }, { time }) => void begun.set(id, time))
    // A write that was sent before the primary started serving waited for the start, so it is not checked.
    let isServing = false
    watch.on(primaryLog, ({ isStart }) => {
      if (isStart) begun.clear()
      isServing ||= isStart
    })
    watch.on(ends, (_, { node }) => {
      if (node === "primary") isServing = false
    })
    // A write that times out was slow too.
    watch.on(returns(Ledger, "transfer"), ({ id }, { time }) => {
      if (!isServing) return
      const took = time - (begun.get(id) ?? time)
      // Skip writes soon after a fault, because the primary first works through its backlog.
      if (peace() > took + hour) watch.check(took < slice, () => `a write took ${Math.round(took / minute)} minutes`)
    })
  }),
  "one-backup-at-a-time": always("No two backups run at the same time.", ({ on, check }) => {
    const started = new Map<string, At>()
    on(starts, (_, at) => void started.set(at.node, at))
    const course = new Evidence<number>(
      (running, node) => `${node} runs ${running === 1 ? "1 backup" : `${running} backups at once`}`,
    )
    on(baseBackups, ({ running }, at) => {
      const { node } = at
      course.add(running, at)
      check(running <= 1, () => ({
        because: `${node} runs ${running} backups at once`,
        steps: [[started.get(node), `${node} starts with no backup running`], ...course.steps],
      }))
    })
  }),
  available: available("Without faults, every transfer succeeds and every restore gets a response.", Ledger, {
    // The archive may not cover the target time. `losses-stay-within-the-rpo` checks these rejections.
    mayFail: ({ call, outcome }) => call._tag === "restore" && outcome._tag === "refused",
  }),
  "latest-backup-is-restorable": atEnd(
    Ledger,
    "After the faults stop, a new write can be restored within the recovery point objective (RPO).",
    Effect.fnUntraced(function* (client) {
      const transaction = yield* client.transfer()
      yield* Effect.sleep(rpo)
      const { rows } = yield* client.restore({ hoursAgo: 0 })
      if (!rows.some((row) => row.transaction === transaction && row.what === "in"))
        return yield* new NotInArchive({ reason: `it lacks ${transaction}` })
    }),
  ),
}
