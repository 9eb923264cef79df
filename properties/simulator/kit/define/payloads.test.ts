/** The payload of a call works in a search, or is refused: at the definition if no value fits a call, and otherwise when it is generated. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { client, defineScenario, defineSystem, Events, Invariant, serve, simulate } from "snowglobe"
import { expect, it } from "vitest"
import { runValid } from "../../../support/run-valid.ts"

const systemWith = (payload: Schema.Top, more: object = {}) => {
  const Api = RpcGroup.make(Rpc.make("ping"), Rpc.make("send", { payload: payload as Schema.Codec<object> }))
  const system = defineSystem({
    name: "payloads",
    description: "A test.",
    nodes: { server: serve(Api, { ping: () => Effect.void, send: () => Effect.void }) },
    calls: Api,
    client: client(Api, "server"),
    invariants: { available: Invariant.available("Calls succeed.", Api) },
    ...more,
  })
  return { system, successes: Events.successes(Api) }
}

const fields = { cents: Schema.Int }
class Deposit extends Schema.Class<Deposit>("Deposit")(fields) {}
class Send extends Schema.TaggedClass<Send>()("send", fields) {}

it.each([
  ["a string", Schema.String],
  ["an array", Schema.Array(Schema.Int)],
  ["a tagged struct", Schema.TaggedStruct("Deposit", fields)],
  ["an Option", Schema.Option(Schema.Int)],
])("%s is refused", (_, payload) =>
  expect(() => systemWith(payload)).toThrow(/^payloads: the payload of calls.send must be a struct without a _tag; /),
)

it.for<readonly [string, Schema.Top]>([
  ["a struct or null", Schema.NullOr(Schema.Struct(fields))],
  ["a struct or undefined", Schema.UndefinedOr(Schema.Struct(fields))],
  ["a struct or void", Schema.Union([Schema.Struct(fields), Schema.Void])],
  ["a struct whose tag is not encoded", Schema.Struct({ _tag: Schema.tagDefaultOmit("Deposit"), ...fields })],
])("%s works in a script, and is refused when it is generated", ([, payload]) => {
  const { system } = systemWith(payload)
  const call = { _tag: "send", cents: 1 } as const
  expect(simulate(system, { calls: [{ at: 100, client: 1, call }] }).calls.succeeded).toBe(1)
  const scenario = defineScenario({ system })
  expect(() => [1, 2, 3].map((seed) => scenario.script(seed))).toThrow(
    /^payloads: the payload of calls.send must be a struct without a _tag; /,
  )
})

const arbitraries = { send: () => fc.record({ cents: fc.nat() }) }

it.for<readonly [string, Schema.Top, object?]>([
  ["a class", Deposit],
  ["JSON", Schema.Json],
  ["annotated JSON", Schema.Json.annotate({ description: "Any value." })],
  ["any object", Schema.ObjectKeyword],
  ["a struct with an optional tag", Schema.Struct({ _tag: Schema.optionalKey(Schema.Literal("send")), ...fields })],
  ["an unknown value", Schema.Unknown],
  ["a record", Schema.Record(Schema.String, Schema.Int)],
  ["a union of structs", Schema.Union([Schema.Struct(fields), Schema.Struct({ name: Schema.String })])],
  ["a suspended struct", Schema.suspend(() => Schema.Struct(fields))],
  ["a struct whose tag is the name of the call", Schema.TaggedStruct("send", fields)],
  ["a class whose tag is the name of the call", Send],
  ["JSON with an arbitrary", Schema.Json, { arbitraries }],
  ["an unknown value with an arbitrary", Schema.Unknown, { arbitraries }],
  ["an array of weight 0", Schema.Array(Schema.Int), { weights: { send: 0 } }],
  ["an array whose weight is computed as 0", Schema.Array(Schema.Int), { weights: () => ({ send: 0 }) }],
])("%s works", ([, payload, more]) => {
  const { system, successes } = systemWith(payload, more)
  const scenario = defineScenario({ system })
  const result = runValid(scenario, scenario.script(1))
  expect(result.verdict).toBe("holds")
  expect(Events.collect(successes, result)).toHaveLength(result.input.operations.length)
})
