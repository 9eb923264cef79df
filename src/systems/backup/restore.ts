/** Point-in-time recovery: restores a base backup, then replays the log up to the target time. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { record } from "#kit"
import { hour, type NodeSelf } from "./design.ts"
import { archive, type Backup, type Change, Missed, NotInArchive } from "./protocol.ts"

/**
 * The restorable log: a base backup and the segments that follow it, up to the first gap. A base backup cannot be
 * rolled back, so only those that end by `until` are used.
 */
export const restorable = (backups: readonly Backup[], until = Number.POSITIVE_INFINITY): readonly Change[] => {
  const usable = backups.filter(({ begun, changes }) => begun === null || (changes.at(-1)?.time ?? 0) <= until)
  const log: Change[] = []
  for (const { from, changes } of usable.toSorted((one, other) => one.from - other.from)) {
    if (from <= log.length) log.push(...changes.slice(log.length - from))
  }
  return log
}

/**
 * Restores the rows as of `hoursAgo` hours ago, or the latest rows for 0. Fails with `NotInArchive` if the log is too
 * short.
 */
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
