/** The calls of a generated or shrunk input fit the parameters of that input. */
import { Effect, Option, Result, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { always, client, defineScenario, defineSystem, Events, intBelow, serve, shake } from "snowglobe"
import { describe, expect, it } from "vitest"
import { run, withParameters } from "#simulator/run"

const seat = intBelow("seats")
type Size = Readonly<Record<"seats" | "mode", number>>

interface Options {
  readonly schema?: Schema.Codec<unknown, unknown>
  readonly arbitrary?: (last: number) => fc.Arbitrary<unknown>
  readonly weight?: (size: Size) => number
  /** It must be true of each number in a booking. */
  readonly rule?: (seat: number, size: Size) => boolean
}

const theatre = ({ schema = seat, arbitrary, weight = () => 1, rule = (n, { seats }) => n < seats }: Options = {}) => {
  const Calls = RpcGroup.make(Rpc.make("book", { payload: { what: schema } }), Rpc.make("look"))
  const fits = always("Each booking keeps the rule.", ({ on, check, parameters }) =>
    on(Events.calls(Calls, "book"), ({ call }) => {
      for (const digits of JSON.stringify(call.what).match(/\d+/g) ?? [])
        check(rule(Number(digits), parameters as Size))
    }),
  )
  const system = defineSystem({
    name: "theatre",
    description: "A server books seats.",
    parameters: { seats: { min: 2, max: 20, default: 6 }, mode: { min: 0, max: 3, default: 3 } },
    nodes: { server: serve(Calls, { book: () => Effect.void, look: () => Effect.void }) },
    calls: Calls,
    client: client(Calls, "server"),
    weights: (size) => ({ book: weight(size) }),
    ...(arbitrary && { arbitraries: { book: ({ seats }: Size) => fc.record({ what: arbitrary(seats - 1) }) } }),
    invariants: { fits },
  })
  return defineScenario({ system, storm: { operations: 20 } })
}

const search = { seed: 1, numRuns: 30 }

describe("intBelow", () => {
  const wrappers = fc.constantFrom<(inner: Schema.Codec<unknown, unknown>) => Schema.Codec<unknown, unknown>>(
    (inner) => Schema.Array(inner).check(Schema.isMaxLength(3)),
    (inner) => Schema.Struct({ inner: Schema.optionalKey(inner) }),
    (inner) => Schema.NullOr(inner),
    (inner) => Schema.Tuple([Schema.Boolean, inner]),
  )

  it("stays below the run's parameter, at any depth of a payload", async () => {
    const property = fc.property(fc.array(wrappers, { maxLength: 3 }), fc.nat(), (layers, seed) => {
      const schema = layers.reduce<Schema.Codec<unknown, unknown>>((inner, wrap) => wrap(inner), seat)
      expect(shake(theatre({ schema }), { ...search, seed }).verdict).toBe("holds")
    })
    await fc.assert(property, { numRuns: 5 })
  })

  it.each([
    ["a record", Schema.Record(Schema.String, seat), (last: number) => fc.record({ a: fc.nat(last) })],
    ["an option", Schema.Option(seat), (last: number) => fc.nat(last).map(Option.some)],
    ["a further check", seat.check(Schema.isGreaterThan(0)), (last: number) => fc.nat(last).filter(Boolean)],
    [
      "a filter",
      Schema.Tuple([seat, seat]).check(Schema.makeFilter(([a, b]) => a !== b)),
      (last: number) => fc.constant([1, last]),
    ],
  ] as const)("needs a generator with %s, and then fits too", (_, schema, arbitrary) => {
    expect(() => shake(theatre({ schema }), search)).toThrow("give its call a generator in arbitraries")
    expect(shake(theatre({ schema, arbitrary }), search).verdict).toBe("holds")
  })

  it("fits in the scenario's own arbitrary", async () => {
    const scenario = theatre()
    await fc.assert(
      fc.property(scenario.inputs, (input) => run(scenario, input).verdict !== "violated"),
      { numRuns: 20 },
    )
  })

  it("fits a fixed parameter, also in the default script and in the corpus", () => {
    const scenario = theatre()
    const small = Result.getOrThrow(withParameters(scenario, { seats: 2 }))
    expect(shake(small, { ...search, corpus: [scenario.script(2)] }).verdict).toBe("holds")
  })

  it("shrinks to a counterexample that is possible", () => {
    const { violation } = shake(theatre({ rule: (n) => n < 7 }), search)
    expect(violation?.input).toMatchObject({ size: { seats: 8 }, operations: [{ call: { what: 7 } }] })
  })
})

describe("a call's weight", () => {
  it("keeps the call out of the runs in which it is 0", () => {
    expect(shake(theatre({ weight: ({ mode }) => mode, rule: (_, { mode }) => mode > 0 }), search).verdict).toBe(
      "holds",
    )
  })

  it.each<(size: Size) => boolean>([
    ({ mode }) => mode === 0,
    ({ mode }) => mode === 2,
    ({ mode, seats }) => mode === 0 && seats === 2,
  ])("is refused if no random run would make the call: %s", (isOn) => {
    expect(() => theatre({ weight: (size) => Number(isOn(size)) })).toThrow(
      "weights.book is 0 at the parameters' maxima",
    )
  })
})
