/** The database: a primary that archives its log, a standby that follows it, and the scheduler of their base backups. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { client, durable, record, serve } from "#kit"
import { baseBackups } from "./copying.ts"
import { day, hour, minute, type NodeSelf } from "./design.ts"
import { archive, type Change, Log, Opened, Primary, patiently, type Segment, Source } from "./protocol.ts"
import { restorable } from "./restore.ts"

/** The current timeline; −1 on an empty disk. */
const Timeline = durable("/timeline", Schema.Int, -1)

export const primary = (place: NodeSelf) =>
  serve(
    Primary,
    Effect.gen(function* () {
      const disk = yield* Semaphore.make(1)
      const file = yield* Log
      const timeline = yield* Timeline
      const log = [...file.restored]
      const since = (from: number): Segment => ({ timeline: timeline.value, from, changes: log.slice(from) })

      // The primary cannot always detect that its disk has lost something, so it also compares its log with the archive.
      const kept = yield* patiently(archive.read())
      let archived = kept.timeline === timeline.value ? kept.end : 0
      if (file.isDamaged || timeline.value < kept.timeline || log.length < kept.end) {
        const lost = restorable(kept.backups).slice(log.length)
        // Restoring a base backup takes as long as making it.
        if (lost.length > 0) yield* Effect.sleep(place.parameters.hours * hour)
        yield* file.append(...lost)
        log.push(...lost)
        // Number the timeline by the current time, so that it is unique even if the archive has lost the previous one.
        yield* timeline.set(Math.max(yield* Clock.currentTimeMillis, 1 + Math.max(timeline.value, kept.timeline)))
        yield* patiently(archive.put({ ...since(0), begun: null }))
        archived = log.length
      }
      yield* record(Opened, { changes: log.length })

      const write = (transfer: string, what: Change["what"], transaction?: number) =>
        disk.withPermit(
          Effect.gen(function* () {
            const time = Math.max(yield* Clock.currentTimeMillis, 1 + (log.at(-1)?.time ?? 0))
            const change = { transaction: transaction ?? log.length, transfer, what, time }
            yield* file.append(change)
            log.push(change)
            return change.transaction
          }),
        )

      const ship = Effect.gen(function* () {
        yield* Effect.sleep(2 * minute)
        const oldest = (yield* Clock.currentTimeMillis) - hour
        const deleted = place.design.retention === "fixed-time" ? log.findLastIndex(({ time }) => time < oldest) + 1 : 0
        const segment = since(Math.max(archived, deleted))
        if (segment.changes.length === 0) return
        yield* patiently(archive.put({ ...segment, begun: null }))
        archived = segment.from + segment.changes.length
      })
      if (place.design.method === "base-and-wal") yield* Effect.forkScoped(Effect.forever(ship))

      const backup = yield* baseBackups(
        place,
        disk,
        Effect.sync(() => since(0)),
        () => since(0),
      )
      return {
        backup,
        // A damaged last record looks like a torn write, so the log can diverge from the standby's within one timeline.
        since: (known) =>
          Effect.sync(() =>
            since(known.timeline === timeline.value && log[known.from - 1]?.time === known.time ? known.from : 0),
          ),
        transfer: Effect.fnUntraced(function* (_, { id }) {
          const transaction = yield* write(id, "out")
          yield* write(id, "in", transaction)
          return yield* write(id, "commit", transaction)
        }),
      }
    }),
  )

/** A standby that keeps a copy of the primary's log in memory. */
export const standby = (place: NodeSelf) =>
  serve(
    Source,
    Effect.gen(function* () {
      const { since } = client(Primary, "primary")
      let copy: Segment = { timeline: -1, from: 0, changes: [] }
      const follow = Effect.gen(function* () {
        const { timeline, from, changes } = yield* since({
          timeline: copy.timeline,
          from: copy.changes.length,
          time: copy.changes.at(-1)?.time ?? 0,
        })
        copy = { timeline, from: 0, changes: [...copy.changes.slice(0, from), ...changes] }
        return copy
      })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.ignore(follow), Effect.sleep(10 * minute))))
      // A standby that has just started is empty, so each backup first catches up with the primary.
      const backup = yield* baseBackups(place, yield* Semaphore.make(1), follow, () => copy)
      return { backup }
    }),
  )

/**
 * Checks every hour whether a base backup is due and, with `verify=restore`, whether the whole archive is restorable.
 */
export const scheduler = ({ parameters, design }: NodeSelf) => {
  const { backup } = client(Source, design.source)
  let asked = 0
  const look = Effect.gen(function* () {
    const time = yield* Clock.currentTimeMillis
    const { end, backups } = yield* archive.read()
    const bases = backups.flatMap(({ begun }) => begun ?? [])
    const isBroken = design.verify === "restore" && (bases.length === 0 || restorable(backups).length < end)
    // With `overlap=start`, only the scheduler knows about a backup that is still running.
    const last = Math.max(design.overlap === "start" ? asked : 0, ...bases)
    if (!isBroken && time - last < parameters.days * day - minute) return
    yield* backup()
    asked = time
  })
  return Effect.repeat(Effect.ignore(look), Schedule.fixed(hour))
}
