/** Tests that values that JSON cannot represent survive being sent, stored, recorded and replayed. */
// @effect-diagnostics schemaNumber:off
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import {
  always,
  client,
  defineSystem,
  durable,
  facts,
  record,
  serve,
  sometimes,
  stored,
  successes,
} from "#simulator/kit"
import { decodeToken, encodeToken, type Input, run, scenarioOf } from "#simulator/run"
import { defectOf, outcomes, runScript } from "../helpers.ts"

class Money extends Schema.Class<Money>("Money")({ cents: Schema.BigInt }) {}
class Failed extends Schema.TaggedError<Failed>()("Failed", { cause: Schema.Defect() }) {}

const crash = { id: "f1", kind: "crash", target: "server", at: 500_000, for: 50_000 } as const

/**
 * A node that records, stores and echoes a value. `seen` collects each copy that the node and the invariants observe.
 */
const echo = (schema: Schema.Codec<unknown, unknown>, value: unknown) => {
  const Echo = RpcGroup.make(Rpc.make("echo", { payload: { value: schema }, success: schema }))
  const Kept = durable("/value", Schema.NullOr(schema), null)
  const Received = Schema.TaggedStruct("Received", { value: schema })
  const seen: unknown[] = []
  const see = (value: unknown) => void seen.push(value)
  const system = defineSystem({
    name: "echo",
    description: "Echoes its request.",
    nodes: {
      server: serve(
        Echo,
        Effect.map(Kept, (kept) => ({
          echo: Effect.fnUntraced(function* ({ value }) {
            see(value)
            yield* record(Received, { value })
            yield* kept.set(value)
            return value
          }),
        })),
      ),
    },
    calls: Echo,
    client: client(Echo, "server"),
    arbitraries: { echo: () => fc.constant({ value }) },
    invariants: {
      watched: sometimes("It is seen.", ({ on, check }) => {
        on(successes(Echo), ({ call, response: answer }) => {
          see(call.value)
          see(answer)
        })
        on(facts(Received), ({ value }) => see(value))
        on(stored(Kept), ({ value }) => {
          see(value)
          check(true)
        })
      }),
    },
  })
  return { system, seen }
}

describe("a value", () => {
  const kinds: readonly (readonly [what: string, schema: Schema.Codec<unknown, unknown>, value: unknown])[] = [
    ["NaN", Schema.Number, Number.NaN],
    ["an infinity", Schema.Number, Number.NEGATIVE_INFINITY],
    ["a bigint", Schema.BigInt, 2n ** 70n],
    ["a Date", Schema.Date, new Date(5)],
    ["bytes", Schema.Uint8Array, new Uint8Array([1, 0, 255])],
    ["a Map", Schema.ReadonlyMap(Schema.String, Schema.BigInt), new Map([["a", 1n]])],
    ["a Set", Schema.ReadonlySet(Schema.Number), new Set([1, Number.NaN])],
    ["an undefined field", Schema.Struct({ a: Schema.optional(Schema.Int) }), { a: undefined }],
    ["a class", Money, new Money({ cents: 3n })],
  ]
  it.each(kinds)("round-trips through messages, facts, the disk and a token: %s", (_, schema, value) => {
    const { system, seen } = echo(schema, value)
    const scenario = scenarioOf(system)
    const script = scenario.script(1)
    const input: Input = { ...script, operations: script.operations.slice(0, 1), faults: [crash] }
    const { digest } = run(scenario, input)
    // The value is seen 6 times: in the handler, the call, the response, the fact, the disk write and the recovery.
    expect(seen).toEqual(Array.from({ length: 6 }, () => value))
    const decoded = decodeToken(encodeToken(input, digest) ?? "")
    expect(decoded).toMatchObject({ success: { input } })
    if (decoded._tag === "Success") expect(run(scenario, decoded.success.input).digest).toBe(digest)
  })

  const mistakes: readonly (readonly [schema: Schema.Codec<unknown, unknown>, value: unknown, line: string])[] = [
    [Schema.Int, Number.NaN, "expected an integer at value, not NaN; use Schema.Number"],
    [Schema.Int.check(Schema.isLessThan(3)), 4, "expected a value less than 3 at value, not 4"],
    [Schema.Json, { a: [2n] }, "expected JSON value at value.a.0, not 2n; use Schema.BigInt"],
    [Schema.Unknown, new Map(), "expected JSON value at value, not a Map; use Schema.ReadonlyMap"],
    [Schema.Any, { at: new Date(0) }, "expected plain data at value.at, not a Date; use Schema.Date"],
    [
      Schema.Struct({ a: Schema.optionalKey(Schema.Int) }),
      { a: undefined },
      "at value.a, not undefined; use Schema.optional",
    ],
  ]
  it.each(mistakes.map(([schema, value, line]) => ({ schema, value, line })))(
    "that does not match its Schema is rejected before the run: $line",
    ({ schema, value, line }) => {
      const { system, seen } = echo(schema, value)
      expect(() => scenarioOf(system).script(1)).toThrow(/^echo: the payload of "echo" does not match its Schema: /)
      expect(() => shake(scenarioOf(system), { seed: 1, numRuns: 1 })).toThrow(line)
      expect(seen).toEqual([])
    },
  )
})

describe("a call with NaN in it", () => {
  const Sum = RpcGroup.make(Rpc.make("add", { payload: { n: Schema.Number }, success: Schema.Number }))
  const total = defineSystem({
    name: "total",
    description: "Sums the requested numbers.",
    nodes: {
      server: serve(
        Sum,
        Effect.sync(() => {
          let sum = 0
          return { add: ({ n }) => Effect.sync(() => (sum += n)) }
        }),
      ),
    },
    calls: Sum,
    client: client(Sum, "server"),
    arbitraries: { add: () => fc.record({ n: fc.constantFrom(1, 2, -0, Number.NaN) }) },
    invariants: {
      number: always("The total is a number.", ({ on, check }) =>
        on(successes(Sum), ({ response: answer }) => check(!Number.isNaN(answer), () => "it is none")),
      ),
    },
  })

  it("is found and shrunk, and its token reproduces the violation", () => {
    const scenario = scenarioOf(total)
    const { violation } = shake(scenario, { seed: 1, numRuns: 20 })
    if (violation === undefined) throw new Error("It held.")
    const { input, result } = violation
    expect(input.operations.map(({ call }) => call)).toEqual([{ _tag: "add", n: "NaN" }])
    const decoded = decodeToken(encodeToken(input, result.digest) ?? "")
    if (decoded._tag === "Failure") throw new Error(decoded.failure)
    expect(run(scenario, decoded.success.input)).toMatchObject({ verdict: "violated", digest: result.digest })
  })
})

describe("a value that does not match its Schema", () => {
  const Ask = RpcGroup.make(
    Rpc.make("ask", { success: Schema.Struct({ n: Schema.Int }), error: Failed }),
    Rpc.make("fail", { error: Failed }),
  )
  const answering = (answer: Effect.Effect<{ readonly n: number }, Failed>) =>
    defineSystem({
      name: "answering",
      description: "Answers.",
      nodes: { server: serve(Ask, { ask: () => answer, fail: () => Effect.void }) },
      calls: Ask,
      client: client(Ask, "server"),
      invariants: { asked: sometimes("A client sends a request.", () => {}) },
    })
  const ask = (answer: Effect.Effect<{ readonly n: number }, Failed>) =>
    runScript(answering(answer), { calls: [[10, { _tag: "ask" }]] })

  it("is a defect that names the request", () => {
    expect(defectOf(ask(Effect.succeed({ n: 0 / 0 })))).toBe(
      'server: Error: the response to "ask" does not match its Schema: expected an integer at n, not NaN; use Schema.Number',
    )
  })

  it("is also a defect for plain data in a response, a payload or storage", () => {
    const wrong = <A>(value: unknown) => value as A
    expect(defectOf(ask(Effect.succeed({ n: 1.5 })))).toMatch(
      /the response to "ask" .*expected an integer at n, not 1\.5$/,
    )
    expect(defectOf(ask(Effect.succeed(wrong({ n: "one" }))))).toMatch(/expected number at n, not "one"$/)
    expect(defectOf(ask(Effect.succeed(wrong({}))))).toMatch(/the response to "ask" does not match its Schema: .* at n/)

    const Sort = Schema.Union([
      Schema.TaggedStruct("one", { n: Schema.Number.check(Schema.isLessThan(9), Schema.isInt()) }),
      Schema.TaggedStruct("many", {
        of: Schema.Array(Schema.Literals(["a", "b"])),
        by: Schema.Record(Schema.String, Schema.Boolean),
        at: Schema.Tuple([Schema.Int, Schema.optionalKey(Schema.NullOr(Schema.String))]),
      }),
    ])
    const Put = RpcGroup.make(Rpc.make("put", { payload: { sort: Sort } }))
    const Kept = durable("/sort", Sort, { _tag: "one", n: 0 })
    const storing = (sort: unknown, by: "client" | "node") => {
      const system = defineSystem({
        name: "storing",
        description: "Stores what it is given.",
        nodes: {
          server: serve(
            Put,
            Effect.map(Kept, (kept) => ({ put: (given) => kept.set(by === "node" ? wrong(sort) : given.sort) })),
          ),
        },
        calls: Put,
        client: () => ({ put: (given) => client(Put, "server").put(by === "client" ? { sort: wrong(sort) } : given) }),
        invariants: { asked: sometimes("A client sends a request.", () => {}) },
      })
      return defectOf(runScript(system, { calls: [[10, { _tag: "put", sort: { _tag: "one", n: 1 } }]] }))
    }
    const many = { _tag: "many", of: ["a"], by: { x: true }, at: [1] }
    for (const right of [{ _tag: "one", n: 8 }, many, { ...many, at: [1, null] }]) {
      expect([storing(right, "client"), storing(right, "node")]).toEqual([undefined, undefined])
    }
    for (const no of [
      { _tag: "one", n: 9 },
      { _tag: "two" },
      { ...many, of: ["c"] },
      { ...many, by: { x: 1 } },
      { ...many, at: ["1"] },
    ]) {
      expect(storing(no, "client")).toMatch(/^c1: Error: the payload of "put" .* at .+values\.test\.ts:\d+:\d+$/)
      expect(storing(no, "node")).toMatch(/^server: Error: what is written to \/sort does not match its Schema: /)
    }
  })

  it("is sent without its methods and undeclared fields", () => {
    const row = { n: 1, save: () => {}, cache: new Map(), since: new Date(0), big: 1n }
    expect(outcomes(ask(Effect.succeed(row)))).toEqual({ o1: { _tag: "ok", value: { n: 1 } } })
  })

  it("may be an error with its cause", () => {
    const cause = new Error("the disk", { cause: new Error("is full") })
    expect(outcomes(ask(Effect.fail(new Failed({ cause }))))).toEqual({ o1: { _tag: "refused", reason: "Failed" } })
  })
})
