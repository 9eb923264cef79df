/** A value never arrives as another member of its union. */
import { Effect, Option, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { client, DefinitionError, defineSystem, serve } from "#simulator/kit"
import { wireCodecOf } from "../../../../src/simulator/kit/rpc/codecs.ts"
import { runScript } from "../helpers.ts"

const sent = (schema: Schema.Top, value: unknown) => {
  const codec = wireCodecOf(schema, "the response")
  return codec.in(codec.out(value))
}

class Debit extends Schema.Class<Debit>("Debit")({ cents: Schema.Int }) {}
class Credit extends Schema.Class<Credit>("Credit")({ cents: Schema.Int }) {}
class Opened extends Schema.TaggedClass<Opened>()("Opened", { at: Schema.Date }) {}
class Closed extends Schema.TaggedClass<Closed>()("Closed", { at: Schema.Date }) {}

const date = new Date(0)
const dateOrText = Schema.Union([Schema.Date, Schema.String])

it.each([
  ["String would arrive as Date", dateOrText, date.toISOString()],
  ["Date would arrive as String", Schema.Union([Schema.String, Schema.Date]), date],
  ["String would arrive as Date", Schema.Struct({ all: Schema.Array(dateOrText) }), { all: [date.toISOString()] }],
  ["String would arrive as Date", Schema.Option(dateOrText), Option.some(date.toISOString())],
  ["String would arrive as BigInt", Schema.Union([Schema.BigInt, Schema.String]), "7"],
  ["Credit would arrive as Debit", Schema.Union([Debit, Credit]), new Credit({ cents: 1 })],
])("a value is refused if a %s", (change, schema, value) => {
  expect(() => sent(schema, value)).toThrow(DefinitionError)
  expect(() => sent(schema, value)).toThrow(change)
})

it.each([
  [dateOrText, date],
  [dateOrText, "soon"],
  [Schema.NullOr(Schema.Date), null],
  [Schema.Union([Schema.Number, Schema.String]), "7"],
  [Schema.Union([Opened, Closed]), new Closed({ at: date })],
  [Schema.ReadonlyMap(Schema.String, dateOrText), new Map([["a", date]])],
])("a value that keeps its member arrives (%#)", (schema, value) => {
  expect(sent(schema, value)).toStrictEqual(value)
})

it("the refusal is no defect of the server", () => {
  const Api = RpcGroup.make(Rpc.make("echo", { success: dateOrText }))
  const system = defineSystem({
    name: "echo",
    description: "A server returns a string that looks like a date.",
    nodes: { server: serve(Api, { echo: () => Effect.succeed(date.toISOString()) }) },
    calls: Api,
    client: client(Api, "server"),
    invariants: {},
  })
  expect(() => runScript(system, { calls: [[100, { _tag: "echo" }]] })).toThrow("give each member a _tag")
})
