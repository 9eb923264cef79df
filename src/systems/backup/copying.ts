/** Base backups of a server. Each takes hours and uses most of the disk's bandwidth. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Semaphore from "effect/Semaphore"
import { type Machine, memory, record } from "#kit"
import { hour, minute, type NodeSelf } from "./design.ts"
import { archive, Began, Ended, patiently, type Segment } from "./protocol.ts"

/** How long a backup holds the disk at a time, in milliseconds. */
export const slice = 6 * minute

/**
 * Creates the function that starts a base backup of all changes up to that moment. `current` returns the server's
 * current log.
 */
export const baseBackups = (
  { parameters, design }: NodeSelf,
  disk: Semaphore.Semaphore,
  everything: Effect.Effect<Segment, unknown, Machine>,
  current: () => Segment,
) =>
  Effect.gen(function* () {
    const scope = yield* Effect.scope
    const running = yield* memory<number, string>("backups")
    let last = 0

    const copy = Effect.fnUntraced(function* (backup: number) {
      const begun = yield* Clock.currentTimeMillis
      const changes = yield* patiently(everything)
      const whole = parameters.hours * hour
      for (let done = 0; done < whole; done += slice) {
        running.set(backup, `${Math.round((100 * done) / whole)} %`)
        yield* disk.withPermit(Effect.sleep(slice))
      }
      // Discard the backup if the server has lost its changes since. An archive that was wiped would accept it and
      // bring them back.
      const [now, end] = [current(), changes.changes.length - 1]
      const isPrefix = now.timeline === changes.timeline && now.changes[end]?.time === changes.changes[end]?.time
      if (isPrefix) yield* patiently(archive.put({ ...changes, begun }))
      running.delete(backup)
      yield* record(Ended, { backup })
    })
    return Effect.fnUntraced(function* () {
      if (design.overlap === "skip" && running.size > 0) return
      const backup = ++last
      running.set(backup, "0 %")
      yield* record(Began, { backup })
      yield* Effect.forkIn(copy(backup), scope)
    })
  })
