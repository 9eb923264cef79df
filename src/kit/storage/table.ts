/** Rows by key, on the disk or in memory. */
import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { Kind } from "#world"
import { type Events, events } from "../invariants/events.ts"
import { snapshotOf } from "../rpc/plain-data.ts"
import { stateEmitter, isStateFact, nameOf, type EmitState } from "../view/state.ts"
import { openJournal } from "./journal.ts"
import { type Storage, storage } from "./stored.ts"

export interface Table<Key extends string | number, Row> {
  readonly get: (key: Key) => Row | undefined
  /** In the order in which their keys came. */
  readonly entries: () => Iterable<readonly [Key, Row]>
  /** Durable on return. */
  readonly set: (key: Key, row: Row) => Effect.Effect<void>
  /** Changes a row, one update of the table after the other, and returns the new one. Durable on return. */
  readonly update: (key: Key, change: (row: Row | undefined) => Row) => Effect.Effect<Row>
}

/** Rows that survive a loss of power. Keys are texts or numbers; a Schema for them says which. */
export const table = <Row, Key extends string | number = string | number>(
  path: string,
  row: Schema.Codec<Row, unknown>,
  _key?: Schema.Schema<Key>,
): Storage<Table<Key, Row>, Key, Row> =>
  storage(path, row, (wire) =>
    Effect.gen(function* () {
      const log = yield* openJournal<readonly [Key, unknown]>(path)
      const tell = yield* stateEmitter
      const one = yield* Semaphore.make(1)
      const [name, of] = [nameOf(path), "rows"] as const
      const restored = new Map(log.restored)
      const rows = new Map([...restored].map(([key, plain]) => [key, wire.in(plain) as Row]))
      tell({ name, of, things: [...restored], durable: "found" })
      const update = (key: Key, change: (row: Row | undefined) => Row) =>
        one.withPermit(
          Effect.suspend(() => {
            const next = change(rows.get(key))
            const written = [key, wire.out(next)] as const
            return Effect.map(log.write(written), () => {
              rows.set(key, next)
              tell({ name, of, things: [written], durable: "written" })
              return next
            })
          }),
        )
      return {
        get: (key) => rows.get(key),
        entries: () => rows.entries(),
        update,
        set: (key, next) => Effect.asVoid(update(key, () => next)),
      }
    }),
  )

/** What makes rows by key in memory: `yield*` it in a node. */
export interface Memory<Key extends string | number, Row, Shown> extends Effect.Effect<Map<Key, Row>> {
  readonly shows: {
    readonly name: string
    /** Never there: they carry the types. */
    readonly key?: Key
    readonly thing?: Shown
  }
}

/**
 * Rows by key in memory: a `Map` that says what it holds, and is gone with the power. `shown` is what is worth seeing of a row;
 * where that is undefined, it counts as gone.
 */
export const memory = <Key extends string | number, Row, Shown = unknown>(
  name: string,
  shown: (row: Row) => Shown = (row) => row as unknown as Shown,
): Memory<Key, Row, Shown> =>
  Object.assign(
    Effect.map(stateEmitter, (tell) => new Rows<Key, Row>(tell, name, shown)),
    { shows: { name } },
  )

/** What nodes hold in memory from now on: what is shown of a row, and undefined for one that is gone. A crash empties it without a word. */
export const held = <Key extends string | number, Shown>({
  shows: { name },
}: Pick<Memory<Key, unknown, Shown>, "shows">): Events<{ readonly key: Key; readonly value: Shown | undefined }> =>
  events([Kind.fact], (tell) => ({ value: fact }, reading) => {
    if (!isStateFact(fact) || fact.name !== name || fact.durable !== undefined) return
    for (const [key, thing] of fact.things) tell({ key: key as Key, value: thing as Shown | undefined }, reading)
  })

class Rows<Key extends string | number, Row> extends Map<Key, Row> {
  readonly #tell: (key: Key, thing: unknown) => void
  readonly #shown: (row: Row) => unknown

  constructor(tell: EmitState, name: string, shown: (row: Row) => unknown) {
    super()
    this.#shown = shown
    this.#tell = (key, thing) => tell({ name, of: "rows", things: [[key, thing]] })
  }

  override set(key: Key, row: Row): this {
    this.#tell(key, snapshotOf(this.#shown(row)))
    return super.set(key, row)
  }

  override delete(key: Key): boolean {
    const wasThere = super.delete(key)
    if (wasThere) this.#tell(key, undefined)
    return wasThere
  }

  override clear(): void {
    for (const key of [...this.keys()]) this.delete(key)
  }
}
