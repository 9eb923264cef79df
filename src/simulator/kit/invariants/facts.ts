/** Facts: the structured events that nodes record, and their stream. */

import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import { formatTag } from "#simulator/text"
import { Facts, Is, Kind } from "#simulator/world"
import { type WireCodec, wireCodecOf } from "../rpc/codecs.ts"
import { type Events, events } from "./events.ts"
import { topicsOf } from "./topics.ts"

/** The Schema of a fact that a node may record, such as `Schema.TaggedStruct("Written", { token: Schema.Int })`, or a `Schema.TaggedClass`. */
export type Fact = Schema.Schema<{ readonly _tag: string }> & { readonly fields: { readonly _tag: Schema.Top } }

const factShape = Is.shape("a Schema.TaggedStruct", (value) => (value as Fact | undefined)?.fields?._tag !== undefined)

export const tagOf = ({ fields }: Fact): string => (fields._tag.ast as unknown as { readonly literal: string }).literal

/** A fast type guard for facts or messages that compares only their tags. */
export const isOneOf = <const F extends readonly Fact[]>(...schemas: F) => {
  const tags = new Set<unknown>(schemas.map(tagOf))
  return (value: unknown): value is F[number]["Type"] =>
    tags.has((value as { readonly _tag?: unknown } | null | undefined)?._tag)
}

const recorded = new WeakMap<Fact, WireCodec>()

/** The cached codec of a fact. Facts are encoded in the trace like messages. */
const wireOfFact = (fact: Fact): WireCodec => {
  const wire = recorded.get(fact) ?? wireCodecOf(fact, `the fact "${tagOf(fact)}"`)
  recorded.set(fact, wire)
  return wire
}

type Recorder = <F extends Fact>(fact: F, fields: Omit<F["Type"], "_tag">) => void

const encodeFact = (fact: Fact, fields: object): object => {
  const tagged = { _tag: tagOf(fact), ...fields }
  // The Schema of a class encodes only its instances. Its constructor would throw an error that names no field.
  const isClass = typeof fact === "function" && "identifier" in fact
  const value = isClass ? Object.setPrototypeOf(tagged, (fact as unknown as ObjectConstructor).prototype) : tagged
  return wireOfFact(fact).out(value) as object
}

/**
 * Records a fact in the trace, like a structured log line. Invariants read it with `facts`. The fields are copied in this call,
 * and not when its Effect runs. It throws if they do not match the Schema.
 *
 * @example
 * yield* record(Written, { token: 7 })
 */
export const record = Is.guard("record", { fact: factShape, fields: Is.any })(
  <F extends Fact>(fact: F, fields: Omit<F["Type"], "_tag">): Effect.Effect<void, never, Facts> => {
    const encoded = encodeFact(fact, fields)
    return Effect.map(Facts, (facts) => facts.record(encoded))
  },
)

/**
 * Provides a synchronous `record`. Other fibers may run between two effects, so use it when a fact must be recorded
 * atomically with the change that it describes.
 *
 * @example
 * const recordNow = yield* recorder
 * recordNow(Written, { token: 7 })
 */
export const recorder: Effect.Effect<Recorder, never, Facts> = Effect.map(
  Facts,
  (facts) => (fact, fields) => facts.record(encodeFact(fact, fields)),
)

/**
 * The facts of the given Schemas, as nodes record them with `record`. For data on disk prefer `Events.stored`, because
 * a crash can occur between a write and its fact.
 *
 * @example
 * const Written = Schema.TaggedStruct("Written", { token: Schema.Int })
 * const tokens = facts(Written).map(({ token }) => token)
 */
export const facts = Is.guard("facts", { "...schemas": factShape })(
  <const F extends readonly Fact[]>(...schemas: F): Events<F[number]["Type"]> => {
    const wires = new Map(schemas.map((schema) => [tagOf(schema), wireOfFact(schema)]))
    return events(
      topicsOf(Kind.fact, wires.keys()),
      (emit) => (entry, cursor) => {
        const fact = entry.value as F[number]["Type"]
        const wire = wires.get(fact._tag)
        if (wire !== undefined) emit(wire.read(fact) as F[number]["Type"], cursor)
      },
      wires.size === 1 ? formatTag([...wires.keys()].join()) : undefined,
    )
  },
)
