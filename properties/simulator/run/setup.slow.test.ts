/** The token of a test's scenario ends its run at the same time in a process that knows only the system and its default storm. */
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  addFaults,
  defineScenario,
  type Input,
  openToken,
  run,
  type Scenario,
  scenarioOf,
  tokenOfRun,
} from "#simulator/run"
import { evicting, evictingAndChecked } from "../../support/fixtures/slow-recovery.ts"

const slowToRejoin = evicting({ expiry: 1000, penalty: 70_000 })

const withOutage = (scenario: Scenario, millis: number): Input =>
  addFaults(scenario.script(1), [{ id: "f1", kind: "isolate", target: "server", at: 0, for: 1000 * millis }])

/** Runs an input, expects the same run from its token, and returns the verdict and the scenario of the replay. */
const replayed = (scenario: Scenario, input: Input, known: Scenario = scenarioOf(scenario.system)) => {
  const original = run(scenario, input, { keep: "nothing" })
  const opened = Result.getOrThrow(openToken(tokenOfRun(original) ?? expect.fail(), [known]))
  const { verdict, virtualMicros, digest } = run(opened.scenario, opened.input, { keep: "nothing" })
  expect(original).toMatchObject({ verdict, virtualMicros, digest })
  return { verdict, scenario: opened.scenario }
}

const outages = fc.integer({ min: 2000, max: 30_000 })
const recoveries = fc.oneof(fc.constant(26_000), fc.integer({ min: 1000, max: 35_000 }))

it("with its own `settleMillis`", () => {
  const property = fc.property(outages, recoveries, (outage, settleMillis) => {
    const scenario = defineScenario({ system: slowToRejoin, storm: { millis: 60_000, settleMillis } })
    expect(replayed(scenario, withOutage(scenario, outage)).verdict).toBe("violated")
  })
  return fc.assert(property, { seed: 1, numRuns: 12 })
})

it("with its own script", () => {
  const property = fc.property(outages, recoveries, (calmAt, recovery) => {
    const script = { calls: [], faults: `isolate:server@0+${calmAt}ms`, calmAt, until: calmAt + recovery }
    // With the disks of the default storm, only the script distinguishes the two scenarios.
    const scenario = defineScenario({ system: slowToRejoin, script, topology: { sync: [1, 20] } })
    expect(replayed(scenario, scenario.script(1)).verdict).toBe("violated")
  })
  return fc.assert(property, { seed: 1, numRuns: 12 })
})

it("with its own name, and a default recovery phase that has time for a final check", () => {
  const system = evictingAndChecked({ expiry: 1000, penalty: 70_000 })
  const scenario = defineScenario({ system, name: "evicting/own" })
  expect(replayed(scenario, withOutage(scenario, 3000)).verdict).toBe("violated")
})

it.each([10_000, 80_000])("and opens that very scenario if the process has loaded it: an outage of %i ms", (outage) => {
  const scenario = defineScenario({ system: slowToRejoin, storm: { millis: 60_000, settleMillis: 30_000 } })
  expect(replayed(scenario, withOutage(scenario, outage), scenario).scenario).toBe(scenario)
})
