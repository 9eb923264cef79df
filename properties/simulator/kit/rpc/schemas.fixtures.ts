/** Generated Schemas with their values, and a system that passes a value everywhere that one can go. */
// @effect-diagnostics schemaNumber:off
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { Events, holds, Invariant, simulate } from "snowglobe"
import { expect } from "vitest"
import { client, defineSystem, durable, facts, journal, record, requests, serve, stored, table } from "#simulator/kit"
import { decodeToken, encodeToken, run, scenarioOf } from "#simulator/run"
import { defectOf } from "../helpers.ts"

type AnySchema = Schema.Codec<unknown, unknown>

/** A Schema, its text for a report, and an arbitrary for its values. */
interface Type {
  readonly text: string
  readonly schema: AnySchema
  readonly values: fc.Arbitrary<unknown>
}

const type = (text: string, schema: Schema.Top, values: Type["values"]): Type => ({
  text,
  schema: schema as AnySchema,
  values,
})

/** Names that objects inherit, or that Snowglobe's own envelopes use. */
const specialKeys = ["__proto__", "constructor", "toString", "toJSON", "length", "_tag", "id", "outcome", "", "0"]
const keys = fc.oneof(fc.constantFrom(...specialKeys), fc.string({ maxLength: 2 }))
const strings = fc.oneof(fc.string({ unit: "binary", maxLength: 4 }), fc.constantFrom("ok", "NaN", "\ud800", "\n"))
/** JSON has no -0, so it may arrive as 0. */
const withoutMinusZero = (number: number) => (number === 0 ? 0 : number)
const finite = fc.double({ noNaN: true, noDefaultInfinity: true }).map(withoutMinusZero)
const few = { maxLength: 2 }
const dictionaryOf = (values: Type["values"]) => fc.dictionary(keys, values, { maxKeys: 2 })

const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(fc.constant(null), fc.boolean(), finite, strings),
    fc.array(tie("json"), few),
    dictionaryOf(tie("json")),
  ),
}))

const leaves = fc.constantFrom(
  type("Int", Schema.Int, fc.maxSafeInteger()),
  type("String", Schema.String, strings),
  type("Boolean", Schema.Boolean, fc.boolean()),
  type("Null", Schema.Null, fc.constant(null)),
  type("Finite", Schema.Finite, finite),
  type("Json", Schema.Json, json),
  type("Unknown", Schema.Unknown, json),
)

/** JSON has these as strings, so a union cannot distinguish them from a string. They appear only outside unions. */
const encodedLeaves = fc.constantFrom(
  type("Number", Schema.Number, fc.double().map(withoutMinusZero)),
  type("BigInt", Schema.BigInt, fc.bigInt()),
  type("Date", Schema.Date, fc.date({ noInvalidDate: true })),
  type("Uint8Array", Schema.Uint8Array, fc.uint8Array(few)),
)

const arrayOf = ({ text, schema, values }: Type) => type(`Array(${text})`, Schema.Array(schema), fc.array(values, few))

const recordOf = ({ text, schema, values }: Type) =>
  type(`Record(${text})`, Schema.Record(Schema.String, schema), dictionaryOf(values))

const tupleOf = ([a, b]: readonly [Type, Type]) =>
  type(`Tuple(${a.text}, ${b.text})`, Schema.Tuple([a.schema, b.schema]), fc.tuple(a.values, b.values))

const unionOf = ([a, b]: readonly [Type, Type]) =>
  type(`Union(${a.text}, ${b.text})`, Schema.Union([a.schema, b.schema]), fc.oneof(a.values, b.values))

const taggedUnionOf = ([a, b]: readonly [Type, Type]) => {
  const tagged = (tag: string, { text, schema, values }: Type) =>
    type(
      `${tag}(${text})`,
      Schema.TaggedStruct(tag, { value: schema }),
      fc.record({ _tag: fc.constant(tag), value: values }),
    )
  return unionOf([tagged("Left", a), tagged("Right", b)])
}

const presences = ["required", "optional", "optionalKey"] as const
type Field = readonly [name: string, presence: (typeof presences)[number], type: Type]

const structOf = (fields: readonly Field[]) => {
  const by = <A>(read: (field: Field) => A) => Object.fromEntries(fields.map((field) => [field[0], read(field)]))
  const schemaOf = ([, presence, { schema }]: Field) => {
    if (presence === "required") return schema
    return presence === "optional" ? Schema.optional(schema) : Schema.optionalKey(schema)
  }
  const requiredKeys = fields.flatMap(([name, presence]) => (presence === "required" ? name : []))
  return type(
    `{ ${fields.map(([name, presence, { text }]) => `"${name}": ${presence} ${text}`).join(", ")} }`,
    Schema.Struct(by(schemaOf)),
    fc.record(
      by(([, , { values }]) => values),
      { requiredKeys },
    ),
  )
}

const { types } = fc.letrec<{ types: Type }>((tie) => {
  const inner = tie("types")
  const field = fc.tuple(keys, fc.constantFrom(...presences), inner)
  return {
    types: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      { weight: 3, arbitrary: fc.oneof(leaves, encodedLeaves) },
      inner.map(arrayOf),
      inner.map(recordOf),
      fc.tuple(inner, inner).map(tupleOf),
      fc.tuple(leaves, fc.oneof(leaves, leaves.map(arrayOf), leaves.map(recordOf))).map(unionOf),
      fc.tuple(inner, inner).map(taggedUnionOf),
      { weight: 2, arbitrary: fc.uniqueArray(field, { ...few, selector: ([name]) => name }).map(structOf) },
    ),
  }
})

/** A Schema with one of its values. */
export const typedValues = types.chain(({ text, schema, values }) =>
  values.map((value) => ({ schema, value, [fc.toStringMethod]: () => `${text} with ${fc.stringify(value)}` })),
)

/** A text that is the same for equal values. Unlike `toEqual`, it gives no key a meaning. It ignores prototypes and the order of keys. */
const contentOf = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(contentOf)}]`
  if (typeof value !== "object" || value === null || value instanceof Date || value instanceof Uint8Array)
    return fc.stringify(value)
  const fields = Object.entries(value).map(([key, each]) => `${JSON.stringify(key)}:${contentOf(each)}`)
  return `{${fields.sort()}}`
}

/** A client sends a value to a server, which records it, stores it and returns it. `see` gets what the server holds. */
const relayOf = (schema: AnySchema, see: (place: string, value: unknown) => void, more: object = {}) => {
  const Relay = RpcGroup.make(Rpc.make("put", { payload: { value: schema }, success: schema }))
  const Received = Schema.TaggedStruct("Received", { value: schema })
  const [Cell, Rows, Log] = [
    durable("/cell", Schema.Array(schema), []),
    table("/rows", schema),
    journal("/log", schema),
  ]
  const handlers = Effect.map(Effect.all([Cell, Rows, Log]), ([cell, rows, log]) => {
    for (const value of cell.value) see("recovered cell", value)
    for (const [, value] of rows.entries()) see("recovered row", value)
    for (const value of log.restored) see("recovered entry", value)
    return {
      put: Effect.fnUntraced(function* ({ value }: { readonly value: unknown }) {
        see("handler", value)
        yield* record(Received, { value })
        yield* Effect.all([cell.set([value]), rows.set("key", value), log.append(value)])
        return value
      }),
    }
  })
  const system = defineSystem({
    name: "relay",
    description: "A server stores and returns a value.",
    nodes: { server: serve(Relay, handlers) },
    calls: Relay,
    client: client(Relay, "server"),
    invariants: {},
    ...more,
  })
  const streams: Readonly<Record<string, Events.Events<{ readonly value: unknown }>>> = {
    call: Events.calls(Relay).map(({ call }) => call),
    request: requests(Relay).map(({ request }) => request),
    fact: facts(Received),
    "stored row": stored(Rows),
    response: Events.successes(Relay).map(({ response }) => ({ value: response })),
  }
  return { system, streams }
}

const places = [
  ...["handler", "recovered cell", "recovered row", "recovered entry"],
  ...["call", "request", "fact", "stored row", "stored row", "response"],
]

/** The value arrives equal in every place, also after a crash, and the run's token replays it. */
export const expectToArrive = ({ schema, value }: { readonly schema: AnySchema; readonly value: unknown }): void => {
  const seen: string[] = []
  const see = (place: string, value: unknown) => void seen.push(`${place}: ${contentOf(value)}`)
  const { system, streams } = relayOf(schema, see)
  const result = simulate(system, {
    calls: [{ at: 100, client: 1, call: { _tag: "put", value } }],
    faults: "crash:server@500+50",
  })
  expect(defectOf(result)).toBeUndefined()
  for (const [place, stream] of Object.entries(streams))
    for (const each of Events.collect(stream, result)) see(place, each.value)
  expect(seen).toEqual(places.map((place) => `${place}: ${contentOf(value)}`))

  const decoded = decodeToken(encodeToken(result.input, result.digest) ?? "")
  if (decoded._tag === "Failure") throw new Error(decoded.failure)
  expect(contentOf(decoded.success.input.operations)).toBe(contentOf(result.input.operations))
}

/** The calls that Snowglobe generates for the Schema succeed. */
export const expectGeneratedCallsToSucceed = ({ schema }: { readonly schema: AnySchema }): void => {
  const scenario = scenarioOf(relayOf(schema, () => {}).system)
  const result = run(scenario, scenario.script(1))
  expect(defectOf(result)).toBeUndefined()
  expect(result.calls.succeeded).toBe(result.input.operations.length)
}

/** The report of a violation can draw the value. */
export const expectToBeDrawn = async ({ schema, value }: { readonly schema: AnySchema; readonly value: unknown }) => {
  const responses = Events.successes(RpcGroup.make(Rpc.make("put", { success: schema })))
  const { system } = relayOf(schema, () => {}, {
    arbitraries: { put: () => fc.constant({ value }) },
    invariants: { silent: Invariant.never("No call succeeds.", responses, () => "a call succeeds") },
  })
  const report = await holds(system, { seed: 1, numRuns: 1, shrink: 0 }).then(String, String)
  expect(report).toContain("t (ms)")
  expect(report).not.toContain("[object Object]")
}
