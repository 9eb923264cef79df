/** Point-in-time recovery: a base backup, and the log behind it up to an instant. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { record } from "#kit"
import { hour, type NodeSelf } from "./design.ts"
import { archive, type Backup, type Change, Missed, NotInArchive } from "./protocol.ts"

/**
 * The log that can be restored: what a base backup has, and what follows up to the first gap. A base backup cannot be restored as it
 * was earlier, so that only those count which end before `until`.
 */
export const restorable = (backups: readonly Backup[], until = Number.POSITIVE_INFINITY): readonly Change[] => {
  const usable = backups.filter(({ begun, changes }) => begun === null || (changes.at(-1)?.time ?? 0) <= until)
  const log: Change[] = []
  for (const { from, changes } of usable.toSorted((one, other) => one.from - other.from)) {
    if (from <= log.length) log.push(...changes.slice(log.length - from))
  }
  return log
}

/** The rows as they were some hours ago, or as late as possible for 0. */
export const restore = Effect.fnUntraced(function* (hoursAgo: number, target: NodeSelf["design"]["target"]) {
  const { backups } = yield* archive.read()
  const wanted = hoursAgo === 0 ? Number.POSITIVE_INFINITY : (yield* Clock.currentTimeMillis) - hoursAgo * hour
  const log = restorable(backups, wanted)
  const end = log.at(-1)?.time
  if (end === undefined) return yield* new NotInArchive({ reason: "the archive has nothing to begin with" })
  const time = hoursAgo === 0 ? end : wanted
  if (time > end) {
    const hours = (time - end) / hour
    yield* record(Missed, { hours })
    return yield* new NotInArchive({ reason: `the log ends ${hours.toFixed(2)} hours earlier` })
  }
  const done = log.filter((change) => change.time <= time)
  const committed = new Set(done.flatMap(({ transaction, what }) => (what === "commit" ? transaction : [])))
  const rows = done.filter(
    ({ transaction, what }) => what !== "commit" && (target === "byte" || committed.has(transaction)),
  )
  return { time, rows: rows.map(({ transaction, transfer, what }) => ({ transaction, transfer, what })) }
})
