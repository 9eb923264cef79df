/**
 * Event streams of stored values. The storage helpers emit them, so invariants see a write even if the node crashes
 * before it can record a fact.
 */

import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import type * as FileSystem from "effect/FileSystem"
import type * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import { Is, Kind, Network } from "#simulator/world"
import { DefinitionError } from "../define/errors.ts"
import { isStateFact, nameOf, stateTag } from "../display/node-state.ts"
import { type Events, events, type TraceCursor } from "../invariants/events.ts"
import { type WireCodec, wireCodecOf } from "../rpc/codecs.ts"
import { belongsTo, declarationsAt, noteUse } from "../shared-names.ts"

/** An Effect that opens a node's file. It also identifies the file to `stored`. */
export interface Storage<Opened, Key, Value> extends Effect.Effect<Opened, never, FileSystem.FileSystem | Scope.Scope> {
  /** @internal */
  readonly file: {
    readonly path: string
    readonly schema: Schema.Top
    readonly wire: WireCodec
    /** Phantom fields: they exist only to carry the types. */
    readonly key?: Key
    readonly value?: Value
  }
}

type DeclaredFile = Storage<unknown, unknown, unknown>["file"]

const haveSameSchema = (a: DeclaredFile, b: DeclaredFile): boolean => Equal.equals(a.schema.ast, b.schema.ast)

/** The declarations with the name of `file` that had been opened at the time of a fact, by this node or by default by any. */
const namesakesOf = (file: DeclaredFile, fact: unknown, node?: string): readonly DeclaredFile[] =>
  declarationsAt(fact, node).filter(
    (each): each is DeclaredFile => "path" in each && nameOf(each.path as string) === nameOf(file.path),
  )

/** Whether the files with the name of `file` all have one Schema, so that a stream cannot mean another file. */
const isUnambiguous = (file: DeclaredFile, fact: unknown): boolean =>
  namesakesOf(file, fact).every((each, _, [first = each]) => haveSameSchema(each, first))

/** The same path and Schema may be another role's file, or a declaration that a replica repeats by mistake. Only the user knows. */
const warnOfTwin = (file: DeclaredFile, fact: unknown, { at: { node }, context }: TraceCursor): void => {
  if (!namesakesOf(file, fact, node).some((each) => haveSameSchema(each, file))) return
  context.warn?.(
    `stream of ${file.path}`,
    `Events.stored ignores ${file.path} on ${node}, which opens another declaration with the same path and Schema. Share one declaration, or use two paths.`,
  )
}

/** Refuses a file that this node has open, because two writers would overwrite each other's records. */
const claim = (path: string, context: Context.Context<never>): void => {
  const memory = Context.getOrUndefined(context, Network)?.memory
  const owners = (memory?.get(claim) ?? new Map()) as Map<string, Scope.Scope>
  const file = path
    .split("/")
    .filter((part) => part !== "" && part !== ".")
    .join("/")
  const owner = owners.get(file)
  if (owner !== undefined && owner.state._tag !== "Closed")
    throw new DefinitionError(`${path} is already open; open it once when the node starts, and share the result`)
  memory?.set(claim, owners.set(file, Context.getUnsafe(context, Scope.Scope)))
}

export const storage = <Opened, Key, Value>(
  path: string,
  schema: Schema.Codec<Value, unknown>,
  open: (wire: WireCodec) => Effect.Effect<Opened, never, FileSystem.FileSystem | Scope.Scope>,
): Storage<Opened, Key, Value> => {
  const file = { path, schema, wire: wireCodecOf(schema, `what is written to ${path}`) }
  return Object.assign(
    Effect.withFiber(({ context }) => {
      claim(path, context)
      noteUse(Context.getOrUndefined(context, Network), file)
      return open(file.wire)
    }),
    { file },
  )
}

/** A value that a node has written or recovered. */
export interface StoredValue<Key, Value> {
  /** The key in a table, the position in a journal (from 1), or the name of a single value. */
  readonly key: Key
  readonly value: Value
  /** Whether the value was recovered at startup rather than just written. */
  readonly restored: boolean
}

/**
 * Emits each value of a `Storage.durable`, `Storage.journal` or `Storage.table` when it becomes durable, and again when
 * it is recovered at startup. A truncation of a journal emits nothing, and later entries reuse the positions.
 *
 * It has the files of the nodes that have opened this declaration, so share it between the nodes and the invariants. A search warns if the
 * stream ignores a file with the same path and Schema. Until a node has opened this declaration, the stream has all files with its
 * path. If those differ in their Schemas, it has only the values that fit its own.
 *
 * @example
 * const Accounts = Storage.table("/accounts", Schema.Int)
 * const balances = Events.stored(Accounts).map(({ value }) => value)
 */
export const stored = Is.guard("stored", { storage: Is.having("a Storage.durable, journal or table", "file") })(
  <Key, Value>({ file }: Storage<unknown, Key, Value>): Events<StoredValue<Key, Value>> => {
    const { path, wire } = file
    const name = nameOf(path)
    return events([{ kind: Kind.fact, tag: stateTag }], (emit) => ({ value: fact }, cursor) => {
      if (!isStateFact(fact) || fact.name !== name || fact.durable === undefined || fact.durable === "deleted") return
      const restored = fact.durable === "found"
      const isOwn = belongsTo(fact, file, cursor.at.node)
      if (isOwn === false) return warnOfTwin(file, fact, cursor)
      const emitsAll = isOwn ?? isUnambiguous(file, fact)
      for (const [key, value] of fact.things)
        if (emitsAll || wire.accepts(value))
          emit({ key: key as Key, value: wire.read(value) as Value, restored }, cursor)
    })
  },
)

/** Emits each entry of a journal that is never truncated, once: when it becomes durable, or at recovery if a crash came first. */
export const appended = <A>(journal: Storage<unknown, number, A>): Events<A> =>
  stored(journal).mapAccum(
    () => new Map<string, number>(),
    (lengths, { key, value, restored }, { node }) =>
      !restored || key > (lengths.get(node) ?? 0) ? [lengths.set(node, key), [value]] : [lengths, []],
  )
