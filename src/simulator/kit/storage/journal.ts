/** The journal, a log on a local disk, and group commit for its concurrent writers. */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import type { PlatformError } from "effect/PlatformError"
import type * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import { Is } from "#simulator/world"
import { nameOf, stateEmitter } from "../display/node-state.ts"
import { type Storage, storage } from "./stored-events.ts"
import { openWal, type Wal } from "./wal.ts"

/** The delay before retrying a failed disk operation, in milliseconds. */
const diskRetry = 50

const retryForever = <A, R>(attempt: Effect.Effect<A, PlatformError, R>): Effect.Effect<A, never, R> =>
  Effect.catch(attempt, () => Effect.andThen(Effect.sleep(diskRetry), retryForever(attempt)))

/** A durable log, opened with `journal`. */
export interface Journal<A> {
  /** The entries that were recovered when the journal was opened, in order, without a torn tail. */
  readonly restored: readonly A[]
  /** Whether durable entries were lost to disk corruption. All entries after the corruption are lost too. */
  readonly isDamaged: boolean
  /** Appends entries with a single sync. They are durable on return. */
  readonly append: (...entries: readonly A[]) => Effect.Effect<void>
  /** Keeps the first `length` entries, and deletes the rest. The deletion is durable on return. */
  readonly truncate: (length: number) => Effect.Effect<void>
}

/** An interrupted write still reaches the disk, so the state in memory must follow in a callback, and not after the Effect. */
interface PlainJournal<A> extends Journal<A> {
  readonly write: <Result>(entries: readonly A[], onDurable: () => Result) => Effect.Effect<Result>
  readonly truncate: (length: number, onDurable?: () => void) => Effect.Effect<void>
}

/**
 * Opens and recovers a journal of plain data in `directory`. Writes must not overlap. Disk errors, including a
 * full disk, are retried forever, but a failed sync is a defect. `journal`, `durable` and `table` add a Schema, a lock and a view of the state to it.
 */
export const openJournal = <A>(
  directory: string,
): Effect.Effect<PlainJournal<A>, never, FileSystem.FileSystem | Scope.Scope> =>
  Effect.map(retryForever(openWal({ directory, recover: "checksum" })), ({ wal, recovered }) => ({
    restored: recovered.entries.map(({ value }) => JSON.parse(value) as A),
    isDamaged: recovered.tail === "damaged",
    append: (...entries) => store(wal, entries),
    write: (entries, onDurable) => {
      let result: ReturnType<typeof onDurable>
      const written = store(wal, entries, () => {
        result = onDurable()
      })
      return Effect.map(written, () => result)
    },
    truncate: (length, onDurable) => retryForever(wal.truncate(length, onDurable)),
  }))

const store = (wal: Wal, records: readonly unknown[], onDurable?: () => void): Effect.Effect<void> =>
  Effect.suspend(() => {
    const entries = records.map((record, nth) => {
      const lsn = wal.last() + 1 + nth
      return { lsn, epoch: 1, author: "", request: String(lsn), key: "", value: JSON.stringify(record) }
    })
    return retryForever(wal.write(entries, onDurable))
  })

/**
 * A log of typed entries at `path`, which grows and shrinks at its end. A write to a full disk is retried forever.
 * A failed sync is a defect, and so is an entry that does not match the Schema.
 *
 * @example
 * const log = yield* Storage.journal("/log", Schema.Int)
 * yield* log.append(7, 8, 9)
 * yield* log.truncate(1) // Only 7 remains.
 */
export const journal = Is.guard("journal", { path: Is.string, schema: Is.schema })(
  <A>(path: string, schema: Schema.Codec<A, unknown>): Storage<Journal<A>, number, A> =>
    storage(path, schema, (wire) =>
      Effect.gen(function* () {
        const log = yield* openJournal<unknown>(path)
        const emit = yield* stateEmitter
        const lock = yield* Semaphore.make(1)
        const [name, of] = [nameOf(path), "entries"] as const
        /** The entries on disk with their positions, so that a truncation can report what it deletes. */
        const all: (readonly [number, unknown])[] = []
        const numbered = (entries: readonly unknown[]) => {
          const before = all.length
          for (const entry of entries) all.push([all.length + 1, entry])
          return all.slice(before)
        }
        emit({ name, of, things: numbered(log.restored), durable: "found" })
        return {
          restored: log.restored.map((entry) => wire.in(entry) as A),
          isDamaged: log.isDamaged,
          append: (...entries) =>
            lock.withPermit(
              Effect.suspend(() => {
                const plain = entries.map(wire.out)
                return log.write(plain, () => emit({ name, of, things: numbered(plain), durable: "written" }))
              }),
            ),
          truncate: (length) =>
            lock.withPermit(
              Effect.suspend(() => {
                if (!Number.isInteger(length) || length < 0)
                  throw new Error(`cannot truncate ${path} to ${length} entries`)
                if (length >= all.length) return Effect.void
                return log.truncate(length, () => emit({ name, of, things: all.splice(length), durable: "deleted" }))
              }),
            ),
        }
      }),
    ),
)

/** Group commit: records that arrive while the disk is busy share the next sync, and take effect in their order on disk. */
export class GroupCommit<A> {
  readonly #journal: Pick<Journal<A>, "append">
  readonly #disk = Semaphore.makeUnsafe(1)
  #pending: { readonly record: A; readonly onDurable: () => void }[] = []

  constructor(journal: Pick<Journal<A>, "append">) {
    this.#journal = journal
  }

  /** Calls `apply` once the record is durable, and returns its result. */
  commit<Result>(record: A, apply: () => Result): Effect.Effect<Result> {
    return Effect.suspend(() => {
      let result: Effect.Effect<Result> = Effect.never
      const onDurable = () => {
        result = Effect.succeed(apply())
      }
      this.#pending.push({ record, onDurable })
      return Effect.flatMap(this.#flush, () => result)
    })
  }

  /** Calls `apply` at once, and starts to write the record after `millis`. A crash before the write ends loses the record. */
  commitAsync<Result>(record: A, apply: () => Result, millis: number): Effect.Effect<Result> {
    return Effect.suspend(() => {
      this.#pending.push({ record, onDurable: () => {} })
      return Effect.as(Effect.forkDetach(Effect.andThen(Effect.sleep(millis), this.#flush)), apply())
    })
  }

  /**
   * The fiber that acquires the disk lock writes all pending records, including those of the fibers that are waiting for the
   * lock.
   */
  readonly #flush: Effect.Effect<void> = this.#disk.withPermits(1)(
    Effect.suspend(() => {
      const batch = this.#pending
      this.#pending = []
      if (batch.length === 0) return Effect.void
      return Effect.map(this.#journal.append(...batch.map(({ record }) => record)), () => {
        for (const { onDurable } of batch) onDurable()
      })
    }),
  )
}
