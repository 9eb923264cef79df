/** Key-value tables, on disk or in memory. */

import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { Is, Kind, Network } from "#simulator/world"
import { type EmitState, isStateFact, nameOf, stateEmitter, stateTag } from "../display/node-state.ts"
import { type Events, events, type TraceCursor } from "../invariants/events.ts"
import { type Snapshot, snapshotOf } from "../rpc/plain-data.ts"
import { belongsTo, declarationsAt, noteUse } from "../shared-names.ts"
import { openJournal } from "./journal.ts"
import { type Storage, storage } from "./stored-events.ts"

/** A durable key-value table, opened with `table`. */
export interface Table<Key extends string | number, Row> {
  /** The row of a key, or undefined if there is none. */
  readonly get: (key: Key) => Row | undefined
  /** The rows in insertion order. */
  readonly entries: () => Iterable<readonly [Key, Row]>
  /** Writes a row, which is durable on return. */
  readonly set: (key: Key, row: Row) => Effect.Effect<void>
  /** Updates a row atomically and returns the new row, which is durable on return. */
  readonly update: (key: Key, change: (row: Row | undefined) => Row) => Effect.Effect<Row>
}

const guardMethods = Is.methods<Table<string, unknown>>({
  get: { key: Is.scalar },
  set: { key: Is.scalar, row: Is.any },
  update: { key: Is.scalar, change: Is.callback },
})

/**
 * A durable key-value table at `path`. The optional key Schema only narrows the key type. A write to a full disk is retried
 * forever. A failed sync is a defect, and so is a row that does not match the Schema.
 *
 * @example
 * const accounts = yield* Storage.table("/accounts", Schema.Int)
 * yield* accounts.set("ann", 100)
 */
export const table = Is.guard("table", { path: Is.string, row: Is.schema, "key?": Is.schema })(
  <Row, Key extends string | number = string | number>(
    path: string,
    row: Schema.Codec<Row, unknown>,
    _key?: Schema.Schema<Key>,
  ): Storage<Table<Key, Row>, Key, Row> =>
    storage(path, row, (wire) =>
      Effect.gen(function* () {
        const log = yield* openJournal<readonly [Key, unknown]>(path)
        const emit = yield* stateEmitter
        const lock = yield* Semaphore.make(1)
        const [name, of] = [nameOf(path), "rows"] as const
        const restored = new Map(log.restored)
        const rows = new Map([...restored].map(([key, plain]) => [key, wire.in(plain) as Row]))
        emit({ name, of, things: [...restored], durable: "found" })
        const update = (key: Key, change: (row: Row | undefined) => Row) =>
          lock.withPermit(
            Effect.suspend(() => {
              const next = change(rows.get(key))
              const written = [key, wire.out(next)] as const
              return log.write([written], () => {
                rows.set(key, next)
                emit({ name, of, things: [written], durable: "written" })
                return next
              })
            }),
          )
        return guardMethods<Table<Key, Row>>({
          get: (key) => rows.get(key),
          entries: () => rows.entries(),
          update,
          set: (key, next) => Effect.asVoid(update(key, () => next)),
        })
      }),
    ),
)

/** An Effect that creates an in-memory table on a node. It also identifies the table to `memoryChanges`. */
export interface MemoryTable<Key extends string | number, Row, Shown> extends Effect.Effect<Map<Key, Row>> {
  readonly shows: {
    readonly name: string
    /** Phantom fields: they exist only to carry the types. */
    readonly key?: Key
    readonly thing?: Shown
  }
}

/**
 * An in-memory table: a `Map` that reports its changes to views and is lost in a crash. `shown` selects what to report
 * of a row. If it returns undefined, the row is reported as deleted.
 *
 * @example
 * const cache = yield* Storage.memory<string, number>("cache")
 * cache.set("ann", 100)
 */
export const memory = Is.guard("memory", { name: Is.string, "shown?": Is.callback })(
  <Key extends string | number, Row, Shown = unknown>(
    name: string,
    shown: (row: Row) => Shown = (row) => row as unknown as Shown,
  ): MemoryTable<Key, Row, Shown> => {
    const shows = { name }
    const create = Effect.withFiber(({ context }) => {
      noteUse(Context.getOrUndefined(context, Network), shows)
      return Effect.map(stateEmitter, (emit) => new Rows<Key, Row>(emit, shows, shown))
    })
    return Object.assign(create, { shows })
  },
)

/** The same name may be another role's table, or a declaration that a replica repeats by mistake. A node with both tables means both. */
const warnOfTwin = (shows: { readonly name: string }, fact: unknown, { at: { node }, context }: TraceCursor): void => {
  if (declarationsAt(fact, node).includes(shows)) return
  context.warn?.(
    `stream of the table ${shows.name}`,
    `Events.memoryChanges ignores ${shows.name} on ${node}, which creates its table from another declaration with the same name. Share one declaration, or use two names.`,
  )
}

/**
 * Emits each `set` and `delete` of a `Storage.memory` table, with an undefined value for a deleted row. It cannot see a row that
 * changes in place, so `set` that row again. A crash clears the table without emitting events.
 * Until a node has created this table, the stream has the changes of all tables with its name. After that, a search warns if the stream
 * ignores a node that has only another table with that name.
 *
 * A value is a copy for display. A `Set` is an array, a `Map` an object, and a `Date` or a `bigint` a string. An `Error` is its name.
 * A function is null, and so is anything that is nested more than 4 levels deep. Let `shown` return plain data with what an invariant needs.
 *
 * @example
 * const Leases = Storage.memory("leases", ({ expires }: { expires: Date }) => expires.getTime())
 * const expiries = Events.memoryChanges(Leases).map(({ value }) => value)
 */
export const memoryChanges = Is.guard("memoryChanges", { table: Is.having("a Storage.memory", "shows") })(
  <Key extends string | number, Shown>({
    shows,
  }: Pick<MemoryTable<Key, unknown, Shown>, "shows">): Events<{
    readonly key: Key
    readonly value: Snapshot<Shown> | undefined
  }> =>
    events([{ kind: Kind.fact, tag: stateTag }], (emit) => ({ value: fact }, cursor) => {
      if (!isStateFact(fact) || fact.name !== shows.name || fact.of !== "rows" || fact.durable !== undefined) return
      if (belongsTo(fact, shows, cursor.at.node) === false) return warnOfTwin(shows, fact, cursor)
      for (const [key, value] of fact.things)
        emit({ key: key as Key, value: value as Snapshot<Shown> | undefined }, cursor)
    }),
)

class Rows<Key extends string | number, Row> extends Map<Key, Row> {
  readonly #emit: (key: Key, value: unknown) => void
  readonly #shown: (row: Row) => unknown

  constructor(emit: EmitState, shows: { readonly name: string }, shown: (row: Row) => unknown) {
    super()
    this.#shown = shown
    this.#emit = (key, value) => emit({ name: shows.name, of: "rows", things: [[key, value]] }, shows)
  }

  override set(key: Key, row: Row): this {
    this.#emit(key, snapshotOf(this.#shown(row)))
    return super.set(key, row)
  }

  override delete(key: Key): boolean {
    const wasThere = super.delete(key)
    if (wasThere) this.#emit(key, undefined)
    return wasThere
  }

  override clear(): void {
    for (const key of [...this.keys()]) this.delete(key)
  }
}
