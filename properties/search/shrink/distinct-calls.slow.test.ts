/** Shrinking leaves two calls equal only if the violation needs that. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { always, client, defineScenario, defineSystem, Events, serve, shrink } from "snowglobe"
import { expect, it } from "vitest"

const Item = Schema.Struct({ key: Schema.Int, value: Schema.Int })
type Item = typeof Item.Type
const Store = RpcGroup.make(Rpc.make("put", { payload: { item: Item } }))

/** Shrinks a script that puts the items. `reasonIn` gives the reason why the items so far are a violation, if they are. */
const shrunkItems = (items: readonly Item[], reasonIn: (items: readonly Item[]) => string | false) => {
  const rule = always("The items are harmless.", ({ on, check }) => {
    const seen: Item[] = []
    on(Events.calls(Store), ({ call }) => {
      seen.push(call.item)
      const reason = reasonIn(seen)
      check(reason === false, () => `${reason}`)
    })
  })
  const system = defineSystem({
    name: "store",
    description: "A server accepts items.",
    nodes: { server: serve(Store, { put: () => Effect.void }) },
    clients: 1,
    calls: Store,
    client: client(Store, "server"),
    invariants: { rule },
  })
  const calls = items.map((item, nth) => ({ at: 100 * nth, client: 1, call: { _tag: "put", item } as const }))
  const scenario = defineScenario({ system, script: { calls, calmAt: 1000, until: 2000 } })
  return shrink(scenario, scenario.script(1), "rule").input.operations.map(({ call }): Item => Object(call).item)
}

const ofKey0 = (values: readonly number[]): readonly Item[] => values.map((value) => ({ key: 0, value }))

it("gives the writes of one key the smallest values that differ", () =>
  fc.assert(
    fc.property(fc.uniqueArray(fc.integer({ min: 3, max: 999 }), { minLength: 3, maxLength: 5 }), (values) => {
      const items = shrunkItems(ofKey0(values), (seen) => seen.length === 3 && "there are three")
      expect(items.toSorted((a, b) => a.value - b.value)).toEqual(ofKey0([0, 1, 2]))
    }),
    { numRuns: 3 },
  ))

it("keeps calls equal if the violation needs that", () => {
  const repeats = ([first, second]: readonly Item[]) => first?.value === second?.value && "a value repeats"
  expect(shrunkItems(ofKey0([0, 0, 7]), repeats)).toEqual(ofKey0([0, 0]))
})

it("keeps the reason of the violation", () => {
  const reasonIn = ([first, second]: readonly Item[]) =>
    second !== undefined && (second.value === 1 || first?.value === 1 ? "one" : "other")
  const items = shrunkItems(ofKey0([50, 60]), reasonIn)
  expect(reasonIn(items)).toBe("other")
})

/** Shrinks a script of 3 writes that are a violation whatever their values, and returns those values in ascending order. */
const shrunkNumbers = (values: readonly number[], arbitrary?: fc.Arbitrary<number>): readonly number[] => {
  const Register = RpcGroup.make(Rpc.make("write", { payload: { value: Schema.Number } }))
  const rule = always("There are at most 2 writes.", ({ on, check }) => {
    let writes = 0
    on(Events.calls(Register), () => check(++writes < 3, "there is a third write"))
  })
  const system = defineSystem({
    name: "register",
    description: "A server accepts numbers.",
    nodes: { server: serve(Register, { write: () => Effect.void }) },
    clients: 1,
    calls: Register,
    client: client(Register, "server"),
    invariants: { rule },
  })
  const writes = arbitrary && fc.record({ _tag: fc.constant("write" as const), value: arbitrary })
  const calls = values.map((value, nth) => ({ at: 100 * nth, client: 1, call: { _tag: "write", value } as const }))
  const scenario = defineScenario({
    system: writes ? { ...system, calls: () => writes } : system,
    script: { calls, calmAt: 1000, until: 2000 },
  })
  const { operations } = shrink(scenario, scenario.script(1), "rule").input
  return operations.map(({ call }): number => Object(call).value).toSorted((a, b) => a - b)
}

const threeOf = (numbers: fc.Arbitrary<number>) => fc.uniqueArray(numbers, { minLength: 3, maxLength: 3 })

it("gives a Schema.Number the values 0, 1 and 2", () =>
  fc.assert(
    fc.property(threeOf(fc.integer({ min: -999, max: 999 }).map((whole) => whole + 0.37)), (values) => {
      expect(shrunkNumbers(values)).toEqual([0, 1, 2])
    }),
    { numRuns: 5 },
  ))

it.each([
  { min: -1000, max: 1000, expected: [0, 1, 2] },
  { min: 100, max: 1000, expected: [100, 101, 102] },
  { min: -1000, max: -5, expected: [-7, -6, -5] },
  { min: 0, max: 1, expected: [0, 0.1, 1] },
  { min: 0, max: 0.05, expected: [0, 0.01, 0.02] },
])("gives a double from $min to $max the values $expected", ({ min, max, expected }) => {
  const values = [0.123, 0.456, 0.789].map((share) => min + share * (max - min))
  expect(shrunkNumbers(values, fc.double({ min, max, noNaN: true }))).toEqual(expected)
})

it("gives different values to the calls that a variation has added", () => {
  const Register = RpcGroup.make(Rpc.make("write", { payload: { value: Schema.Int } }))
  const rule = always("There are at most 4 writes and pauses.", ({ on, check }) => {
    let count = 0
    const add = () => check(++count < 5, "there are too many")
    on(Events.calls(Register), add)
    on(Events.faults, ({ kind }) => kind === "pause" && add())
  })
  const system = defineSystem({
    name: "register",
    description: "A server accepts numbers.",
    nodes: { n: serve(Register, { write: () => Effect.void }) },
    calls: Register,
    client: client(Register, "n"),
    invariants: { rule },
  })
  const calls = [500, 700].map((value, nth) => ({ at: 100 * nth, client: 1, call: { _tag: "write", value } as const }))
  const faults = "pause:n@200+50,pause:n@400+50,pause:n@600+50"
  const scenario = defineScenario({ system, script: { calls, faults, calmAt: 1500, until: 2500 } })
  const { operations } = shrink(scenario, scenario.script(2), "rule").input
  expect(new Set(operations.map(({ call }) => Object(call).value)).size).toBe(5)
})
