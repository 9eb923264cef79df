/** `withInvariants` keeps the runs and the types of a system, and refuses what it cannot honour. */
import { Effect } from "effect"
import {
  always,
  atEnd,
  type CallOf,
  type DesignOf,
  Events,
  holds,
  run,
  scenarioOf,
  sometimes,
  withInvariants,
} from "snowglobe"
import { ReplicationCalls, replication } from "snowglobe/systems/replication"
import { expect, expectTypeOf, it } from "vitest"
import { replayCounterexample } from "#search"
import { drawValues, type InvariantOf } from "#simulator/run"
import { oneEpoch, silent, stable } from "./with-invariants.fixtures.ts"

it("keeps the exact types", () => {
  expectTypeOf<DesignOf<typeof stable>>().toEqualTypeOf<DesignOf<typeof replication>>()
  expectTypeOf<CallOf<typeof stable>>().toEqualTypeOf<CallOf<typeof replication>>()
  expectTypeOf<InvariantOf<typeof stable>>().toEqualTypeOf<InvariantOf<typeof replication> | "one-epoch">()
})

it("has the runs of the original's storm", () => {
  const [own, original] = [stable, replication]
    .map(scenarioOf)
    .map((storm) => drawValues(storm.inputs, { seed: 1, numRuns: 2 }).map((input) => run(storm, input).digest))
  expect(own).toEqual(original)
})

it("keeps the stored counterexamples, which the matrix replays", () => {
  const [invariant, token] =
    Object.entries(replication.designs.ack?.values.local?.canBreak ?? {})[0] ?? expect.unreachable()
  expect(replayCounterexample(scenarioOf(silent), token, invariant)).toBeDefined()
})

it("is unknown if a rule is never checked, also after another one is added", () => {
  const starts = always("Nodes start.", ({ on, check }) => on(Events.starts, () => check(true)))
  return expect(holds(withInvariants(silent, { starts }), { numRuns: 2 })).rejects.toThrow(/unknown.*never-checked/)
})

it("names a goal that no run satisfies", () => {
  const never = sometimes("n9 starts.", ({ on, check }) => on(Events.starts, (_, { node }) => check(node === "n9")))
  return expect(holds(withInvariants(replication, { never }), { numRuns: 2 })).rejects.toThrow("no run satisfied never")
})

it.for([
  [{}, "give at least one"],
  [oneEpoch, "needs a name"],
  [{ rule: () => true }, "expected an invariant"],
  [{ linearizable: oneEpoch }, "already has"],
  [{ "no-defects": oneEpoch }, "already has"],
  [{ "one epoch": oneEpoch }, "choose a name such as"],
  [{ final: atEnd(ReplicationCalls, "It ends.", () => Effect.void) }, "use always or eventually"],
] as const)("refuses invalid invariants (%#)", ([invariants, line]) =>
  expect(() => withInvariants(replication, invariants as never)).toThrow(line),
)
