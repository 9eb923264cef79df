/** A client's next call begins at the simulated time of its last return. Invariants still see which came first. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { defineSystem, Events, Invariant, Model, type RunResult, simulate } from "snowglobe"
import { expect, it, onTestFinished, vi } from "vitest"
import { runs } from "../../../support/thorough/scale.ts"

const payload = { value: Schema.Int, millis: Schema.Int }
const Register = RpcGroup.make(Rpc.make("write", { payload }), Rpc.make("read", { payload, success: Schema.Int }))
const accesses = Events.successes(Register).map(({ call: { _tag, value } }) =>
  _tag === "write" ? { key: "x", wrote: value } : { key: "x", read: value },
)
const register = defineSystem({
  name: "register",
  description: "Each call says how long it takes, and a read says what it returns, so it can be stale.",
  nodes: { server: Effect.void },
  clients: 2,
  calls: Register,
  client: {
    write: ({ millis }) => Effect.sleep(millis),
    read: ({ millis, value }) => Effect.as(Effect.sleep(millis), value),
  },
  invariants: {
    linearizable: Invariant.linearizable(Model.register(0), Register),
    fresh: Invariant.boundedStaleness(Register, accesses, () => 0),
  },
})

// All times are multiples of 10 ms, so most calls begin at the time of a return.
const calls = fc.array(
  fc.record({
    at: fc.constantFrom(100, 110, 120, 150),
    client: fc.constantFrom(1, 2),
    call: fc.record({ _tag: fc.constantFrom("write", "read"), value: fc.nat(2), millis: fc.constantFrom(10, 20) }),
  }),
  { minLength: 2, maxLength: 6 },
)

/** The operations of a run, with the trace entries of their calls and returns. */
const operationsOf = (result: RunResult) => {
  const starts = Events.calls(Register).map(({ id }, { entry }) => [id, entry] as const)
  const called = new Map(Events.collect(starts, result))
  const ends = Events.returns(Register).map(({ id, call }, { entry }) => ({
    ...call,
    called: Number(called.get(id)),
    returned: entry,
  }))
  return Events.collect(ends, result)
}
type Operations = ReturnType<typeof operationsOf>

/** Tries every order in which no operation precedes one that returned before its call. */
const hasLinearOrder = (left: Operations, state = 0): boolean =>
  left.length === 0 ||
  left.some(
    (next, nth) =>
      left.every(({ returned }) => returned > next.called) &&
      (next._tag === "write" || next.value === state) &&
      hasLinearOrder(left.toSpliced(nth, 1), next.value),
  )

const missesNoWrite = (all: Operations): boolean => {
  const { read: reads = [], write: writes = [] } = Object.groupBy(all, ({ _tag }) => _tag)
  return reads.every((read) => writes.every((write) => write.returned > read.called || write.value <= read.value))
}

const writeThenRead = [
  { at: 100, client: 1, call: { _tag: "write", value: 2, millis: 10 } },
  { at: 100, client: 1, call: { _tag: "read", value: 0, millis: 10 } },
] as const

it.for([
  { invariant: "linearizable", formula: hasLinearOrder },
  { invariant: "fresh", formula: missesNoWrite },
])("$invariant agrees with a brute-force check of the trace's order", ({ invariant, formula }) => {
  // `simulate` warns that the property passes although an invariant is violated, which is expected here.
  const warnings = vi.spyOn(console, "warn").mockReturnValue()
  onTestFinished(() => warnings.mockRestore())
  const agrees = fc.property(calls, (drawn) => {
    const result = simulate(register, { calls: drawn })
    const isViolated = result.invariants.some(({ name, verdict }) => name === invariant && verdict === "violated")
    expect(isViolated).toBe(!formula(operationsOf(result)))
  })
  return fc.assert(agrees, { numRuns: runs(100), examples: [[[...writeThenRead]]] })
})
