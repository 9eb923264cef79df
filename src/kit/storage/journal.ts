/** A log on one disk for a service that is not replicated: a full or failing disk is waited for. */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import type { PlatformError } from "effect/PlatformError"
import type * as Scope from "effect/Scope"
import { openWal, type Wal } from "./wal.ts"
import type * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { stateEmitter, nameOf } from "../view/state.ts"
import { type Storage, storage } from "./stored.ts"

/** Between two tries of a disk that refuses, in milliseconds. */
const diskRetry = 50

const retryForever = <A, R>(attempt: Effect.Effect<A, PlatformError, R>): Effect.Effect<A, never, R> =>
  Effect.catch(attempt, () => Effect.andThen(Effect.sleep(diskRetry), retryForever(attempt)))

/** What a service keeps: plain data, in the order in which it was written. */
export interface Journal<A> {
  /** What the disk held when it was opened. */
  readonly restored: readonly A[]
  /** Whether that is less than was synced: durable bytes were damaged, and what lies behind them is lost too. */
  readonly isDamaged: boolean
  /** Durable on return. One writer at a time. */
  readonly write: (record: A) => Effect.Effect<void>
  /** The same for several, which one sync makes durable. */
  readonly writeAll: (records: readonly A[]) => Effect.Effect<void>
}

export const openJournal = <A>(
  directory: string,
): Effect.Effect<Journal<A>, never, FileSystem.FileSystem | Scope.Scope> =>
  Effect.map(retryForever(openWal({ directory, recover: "checksum" })), ({ wal, recovered }) => ({
    restored: recovered.entries.map(({ value }) => JSON.parse(value) as A),
    isDamaged: recovered.tail === "damaged",
    write: (record) => store(wal, [record]),
    writeAll: (records) => store(wal, records),
  }))

const store = (wal: Wal, records: readonly unknown[]): Effect.Effect<void> =>
  Effect.suspend(() => {
    const entries = records.map((record, nth) => {
      const lsn = wal.last() + 1 + nth
      return { lsn, epoch: 1, author: "", request: String(lsn), key: "", value: JSON.stringify(record) }
    })
    return retryForever(wal.write(entries))
  })

export interface Entries<A> {
  /** What the disk held when it was opened, in order; a torn tail was cut off. */
  readonly restored: readonly A[]
  /** Whether entries are missing that had been durable: the disk has damaged them, or what stood before them. */
  readonly isDamaged: boolean
  /** Durable on return. */
  readonly append: (...entries: readonly A[]) => Effect.Effect<void>
}

/** A journal in a file of its own. */
export const journal = <A>(path: string, schema: Schema.Codec<A, unknown>): Storage<Entries<A>, number, A> =>
  storage(path, schema, (wire) =>
    Effect.gen(function* () {
      const log = yield* openJournal<unknown>(path)
      const tell = yield* stateEmitter
      const one = yield* Semaphore.make(1)
      const [name, of] = [nameOf(path), "entries"] as const
      let last = 0
      const numbered = (entries: readonly unknown[]) => entries.map((entry) => [++last, entry] as const)
      tell({ name, of, things: numbered(log.restored), durable: "found" })
      return {
        restored: log.restored.map((entry) => wire.in(entry) as A),
        isDamaged: log.isDamaged,
        append: (...entries) =>
          one.withPermit(
            Effect.suspend(() => {
              const plain = entries.map(wire.out)
              return Effect.map(log.writeAll(plain), () =>
                tell({ name, of, things: numbered(plain), durable: "written" }),
              )
            }),
          ),
      }
    }),
  )

