/**
 * What is stored is an event, whether or not a crash comes before anybody could say so. So whatever opens a file is known by what it
 * stores there.
 */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import type * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import { Kind } from "#world"
import { type Events, events } from "../invariants/events.ts"
import { isStateFact, nameOf } from "../view/state.ts"
import { type WireCodec, wireCodecOf } from "../rpc/wire.ts"

/** What opens a file of a node: `yield*` it there. */
export interface Storage<Opened, Key, Value> extends Effect.Effect<Opened, never, FileSystem.FileSystem | Scope.Scope> {
  readonly file: {
    readonly path: string
    readonly wire: WireCodec
    /** Never there: they carry the types. */
    readonly key?: Key
    readonly value?: Value
  }
}

export const storage = <Opened, Key, Value>(
  path: string,
  schema: Schema.Codec<Value, unknown>,
  open: (wire: WireCodec) => Effect.Effect<Opened, never, FileSystem.FileSystem | Scope.Scope>,
): Storage<Opened, Key, Value> => {
  const wire = wireCodecOf(schema, `what is written to ${path}`)
  return Object.assign(
    Effect.suspend(() => open(wire)),
    { file: { path, wire } },
  )
}

export interface Stored<Key, Value> {
  /** Its key in a table, its position in a journal (from 1), or the name of a single value. */
  readonly key: Key
  readonly value: Value
  /** Whether it was found at a start, rather than written just now. */
  readonly restored: boolean
}

/** What nodes have stored in a file of theirs: each value once it is durable, and all that is found at a start. */
export const stored = <Key, Value>({
  file: { path, wire },
}: Storage<unknown, Key, Value>): Events<Stored<Key, Value>> => {
  const name = nameOf(path)
  return events([Kind.fact], (tell) => ({ value: fact }, reading) => {
    if (!isStateFact(fact) || fact.name !== name || fact.durable === undefined) return
    const restored = fact.durable === "found"
    for (const [key, thing] of fact.things)
      tell({ key: key as Key, value: wire.read(thing) as Value, restored }, reading)
  })
}

/** Each entry of a journal once: what is found at a start was told before, unless a crash came between. */
export const appended = <A>(journal: Storage<unknown, number, A>): Events<A> =>
  stored(journal).mapAccum(
    () => 0,
    (last, { key, value }) => (key > last ? [key, [value]] : [last, []]),
  )
