/** Ordinary JavaScript in a definition works, or is refused in one line. It never causes a false verdict. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  casRegister,
  checkLinearizable,
  illegal,
  keyValue,
  listAppend,
  type Model,
  ok,
  queue,
  register,
} from "#simulator/consistency"
import {
  always,
  atEnd,
  available,
  client,
  defineSystem,
  eventually,
  facts,
  type InvariantSpec,
  linearizable,
  noLostWrites,
  record,
  recovers,
  serve,
  successes,
} from "#simulator/kit"
import { scenariosIn } from "#simulator/run"
import { runScript, verdictOf } from "../helpers.ts"

const Register = RpcGroup.make(
  Rpc.make("read", { success: Schema.Int }),
  Rpc.make("write", { payload: { value: Schema.Int } }),
)
const reads = successes(Register, "read")
const succeeds = available("Calls succeed.", Register)

class Store {
  #value = 0
  read() {
    return Effect.succeed(this.#value)
  }
  write({ value }: { readonly value: number }) {
    this.#value = value
    return Effect.void
  }
}
const store = Effect.sync(() => new Store())

const systemWith = (rule: InvariantSpec, more: object = {}) =>
  defineSystem({
    name: "probe",
    description: "One server stores one value.",
    nodes: { server: serve(Register, store) },
    calls: Register,
    client: client(Register, "server"),
    invariants: { rule },
    ...more,
  })

/** Writes 7, and then reads. */
const verdictWith = (rule: InvariantSpec, more?: object) =>
  verdictOf(
    runScript(systemWith(rule, more), {
      calls: [
        [100, { _tag: "write", value: 7 }],
        [500, { _tag: "read" }],
      ],
    }),
    "rule",
  )

describe("the result of a callback", () => {
  it.each<[string, (response: number) => unknown, string]>([
    ["a passing expect", (response) => expect(response).toBe(7), "holds"],
    ["a list of them", (response) => [response].map((each) => expect(each).toEqual(7)), "holds"],
    ["a failing expect", (response) => expect(response).toBe(8), "violated"],
    ["data with the fields then and next", () => JSON.parse('{ "then": 1, "next": 2 }'), "holds"],
  ])("may be %s", (_, handle, verdict) => {
    const rule = always("A read returns 7.", ({ on, check }) => {
      on(reads, ({ response }) => handle(response))
      on(reads, () => check(true))
    })
    expect(verdictWith(rule)).toBe(verdict)
  })

  it("is refused with advice if it is an expect in place of a sentence", () => {
    const rule = eventually("It ends.", reads, () => () => expect(1).toBe(1) as undefined)
    expect(() => verdictWith(rule)).toThrow("must describe what is missing with a sentence")
  })

  it.each([undefined, null, false])("of refuses accepts a request if it is %s", (result) => {
    expect(verdictWith(succeeds, { nodes: { server: serve(Register, store, { refuses: () => result }) } })).toBe(
      "holds",
    )
  })
})

describe("the instance of a class with private fields", () => {
  it("may be a client, also in a final check", () => {
    const rule = atEnd(Register, "A read works.", (own) => Effect.asVoid(own.read()))
    expect(verdictWith(rule, { client: store })).toBe("holds")
  })

  it("may be a model", () => {
    class Wrapper implements Model {
      readonly #inner = register() as Model
      readonly name = "wrapper"
      readonly initial = null
      readonly format = () => "a call"
      step(state: unknown, input: unknown, output: unknown) {
        return this.#inner.step(state, input, output)
      }
      stepUnknown(state: unknown, input: unknown) {
        return this.#inner.stepUnknown(state, input)
      }
      keyOf() {
        return this.#inner.name
      }
    }
    expect(verdictWith(linearizable(new Wrapper(), Register))).toBe("holds")
  })
})

describe("an object", () => {
  const operation = (at: number, input: unknown, output: unknown = null) => ({
    id: `o${at}`,
    process: "c1",
    calledAt: at,
    returnedAt: at + 1,
    input,
    outcome: ok(output),
  })

  it.each([
    ["write", register()],
    ["cas", casRegister()],
    ["put", keyValue()],
    ["append", listAppend()],
    ["enqueue", queue()],
  ])("is refused as the key or the value of a built-in model's %s", (_tag, model) => {
    const check = (fields: object) => () => checkLinearizable(model as Model, [operation(0, { _tag, ...fields })])
    expect(check({ key: "x", value: { cents: 7 } })).toThrow(
      "the value of an operation is an object; expected a string",
    )
    expect(check({ key: ["shop", 1], value: "a" })).toThrow("the key of an operation is a list")
  })

  it("is compared by its contents as the key of another model", () => {
    const model = { ...register(), keyOf: () => ["shop", 1] as never } as Model
    const lostWrite = [operation(0, { _tag: "write", value: 7 }), operation(2, { _tag: "read" })]
    expect(checkLinearizable(model, lostWrite).verdict).toBe("violated")
    expect(verdictWith(linearizable(model, Register))).toBe("holds")
  })

  it.each(["ab", "ba"])("is compared by its contents as the identity of the state %s", (order) => {
    const model: Model<string, unknown, unknown> = {
      name: "text",
      initial: "",
      step: (text, input, output) => (output === null || output === text ? `${text}${input}` : illegal),
      stepUnknown: (text, input) => `${text}${input}`,
      format: String,
      identity: (text) => ({ text }) as never,
    }
    expect(checkLinearizable(model, [operation(0, "a"), operation(0.5, "b"), operation(2, "", order)]).verdict).toBe(
      "holds",
    )
  })

  const verdictIfStored = (written: unknown, stored: unknown) =>
    verdictWith(
      noLostWrites(
        "It is kept.",
        reads.map(() => written),
        reads.map(() => [stored]),
      ),
    )

  it("is the same write with its fields in any order", () =>
    fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.oneof(fc.jsonValue(), fc.bigInt()), { minKeys: 2 }), (row) => {
        expect(verdictIfStored({ row }, { row: Object.fromEntries(Object.entries(row).reverse()) })).toBe("holds")
      }),
      { numRuns: 20 },
    ))

  it.each([(n: number) => new Set([n]), (n: number) => new Map([["id", n]]), (n: number) => new Date(n)])(
    "is another write if its contents differ (%#)",
    (make) => expect([1, 2].map((n) => verdictIfStored(make(1), make(n)))).toEqual(["holds", "violated"]),
  )
})

it("refuses a call that has the name of the final checks", () => {
  const calls = RpcGroup.make(Rpc.make("check"))
  expect(() => systemWith(succeeds, { calls })).toThrow("calls.check has a name that is reserved for final checks")
})

it("refuses a deadline of recovers that no run can meet", () => {
  const Tick = Schema.TaggedStruct("Tick", {})
  const nodes = { server: serve(Register, store), ticker: Effect.forever(Effect.delay(record(Tick, {}), 100)) }
  const within = (recoversWithin: number) =>
    recovers(
      "It recovers.",
      facts(Tick).map(() => false as const),
      { recoversWithin },
    )
  for (const millis of [1000, 2000]) expect(() => within(millis)).toThrow("must be longer than steady (2000 ms)")
  expect(verdictWith(within(2001), { nodes })).toBe("holds")
})

it("loads a system once if a module exports it several times", () => {
  const probe = systemWith(succeeds)
  expect(scenariosIn({ probe, default: probe, all: [probe] })).toHaveLength(1)
})
