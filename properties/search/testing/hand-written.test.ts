/** What a hand-written property relies on: typed calls, generated faults, and a command that shows its failure. */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { anyFault, defineScenario, defineSystem, Events, faultSchedule, run, scenarioOf } from "snowglobe"
import { systems } from "snowglobe/systems"
import { expect, it } from "vitest"
import { portableCommand } from "#search"
import { faultsOverBudget, resolveSetup } from "#simulator/run"
import { allKinds } from "#simulator/world"
import { replication } from "#systems/replication"
import { runCliInline } from "../../cli/run-cli.ts"
import { runs } from "../../support/thorough/scale.ts"
import { replaysWith, simulate, times } from "./hand-written.fixtures.ts"

it("a wrong call does not compile", () => {
  const calls = [{ at: 0, client: 1, call: { _tag: "wirte", key: 0 } }] as const
  // @ts-expect-error: the system has no such call
  expect(() => defineScenario({ system: replication, script: { calls, ...times } }).script(1)).toThrow("wirte")
})

it.for(systems)("a schedule of faults is valid for $name, which tolerates it", (system) =>
  fc.assert(
    fc.property(faultSchedule(system, { until: 1000 }), (faults) => {
      const scenario = defineScenario({ system, script: { calls: [], faults, ...times } })
      const input = scenario.script(1)
      expect(input.faults).toHaveLength(faults.length)
      expect(faultsOverBudget(resolveSetup(scenario, input), input.faults, input.calmAt).size).toBe(0)
    }),
    { numRuns: runs(20) },
  ),
)

it("refuses constraints that no fault meets", () =>
  expect(() => anyFault(replication, { targets: ["n1", "n9"], until: 10 })).toThrow("no fault that matches n9"))

it.for(allKinds)("generates the kind %s, or says that the system does not tolerate it", (kind) => {
  const system = defineSystem({ name: "one", description: "A test.", nodes: { n1: Effect.void }, invariants: {} })
  try {
    anyFault(system, { kinds: ["crash", kind], until: 1000 })
  } catch (error) {
    expect(`${error}`).toContain(`it tolerates no fault that matches ${kind}; change kinds or targets`)
  }
})

it("gives the copy of a message no delay, which could outlast until", () => {
  const twice = anyFault(replication, { kinds: ["twice"], targets: ["n1->n2#ce6c5a57"], until: 100 })
  return fc.assert(fc.property(twice, (fault) => !("value" in fault)))
})

it("a failed property shrinks its faults, and prints the command for the shrunk run", async () => {
  const schedule = faultSchedule(replication, { kinds: ["pause", "crash"], until: 1000 })
  const property = fc.property(
    schedule,
    (faults) => !simulate(faults).input.faults.some(({ kind }) => kind === "crash"),
  )
  const shrunk = simulate([{ kind: "crash", target: "n1", at: 0, for: 1 }])
  await expect(fc.assert(property, { seed: 1 })).rejects.toHaveProperty(
    "cause.message",
    expect.stringContaining(`${portableCommand(shrunk)} --tui`),
  )
})

it("the command of a generated scenario reproduces its digest", () =>
  fc.assert(
    replaysWith(async (args) => (await runCliInline(...args)).out),
    { numRuns: runs(8), endOnFailure: true },
  ))

it("the events of a run that died throw its error, and a system in a test file gets no command", () => {
  const nodes = { server: { count: 1, program: () => Effect.die("oops") } }
  const scenario = scenarioOf(defineSystem({ name: "dies", description: "It dies.", nodes, invariants: {} }))
  const result = run(scenario, scenario.script(1))
  expect(() => Events.collect(Events.starts, result)).toThrow(/ended in an error.*oops/)
  expect(portableCommand(result)).toBeUndefined()
})
