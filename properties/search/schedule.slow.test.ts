/** The slow counterpart of schedule.test.ts. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runOfBatch, targetedRun, withBatchDesign } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { defineScenario, run, scenarioOf, validateInput } from "#simulator/run"
import { paxos } from "../../demos/protocols/paxos.ts"
import { quorum } from "../../demos/protocols/quorum.ts"
import { deposits } from "../../demos/services/deposits/system.ts"
import { scheduleOf } from "../../src/search/schedule.ts"
import { runs } from "../support/thorough/scale.ts"
import { booking } from "../tools/flaws/booking.ts"

it.each([paxos, quorum, deposits])("keeps every strategy within the limits of $name", (system) => {
  const limits = fc.record({ operations: fc.nat(8), faults: fc.nat(4) })
  const property = fc.asyncProperty(limits, fc.nat(), (storm, seed) =>
    outsidePromises(() => {
      const scenario = defineScenario({ system, storm })
      expect(scenario.script(seed).operations.length).toBeLessThanOrEqual(storm.operations)
      for (const name of new Set([...scheduleOf(scenario), "lasting", "region", "interruptions"] as const)) {
        const { input, begun } = targetedRun(scenario, (drawn) => withBatchDesign(scenario, drawn, {}), seed, 1, name)
        const continued = begun?.runToEnd()
        expect(validateInput(scenario, input)).toBeUndefined()
        expect(input.operations.length, name).toBeLessThanOrEqual(storm.operations)
        expect(input.faults.length, name).toBeLessThanOrEqual(storm.faults)
        if (continued) expect(run(scenario, input).virtualMicros, name).toBe(continued.virtualMicros)
      }
    }),
  )
  return fc.assert(property, {
    numRuns: runs(5),
    examples: [
      [{ operations: 0, faults: 0 }, 1],
      [{ operations: 5, faults: 0 }, 1],
    ],
  })
})

it.each([paxos, booking])("gives every run of $name a fault, except the healthy ones", (system) => {
  const scenario = scenarioOf(system)
  const cycle = scheduleOf(scenario)
  const faultless = [...cycle, ...cycle].filter((_, nth) => {
    const { input, begun } = runOfBatch(scenario, { seed: 1 }, nth + 1)
    begun?.stop()
    return input.faults.length === 0
  })
  expect(faultless).toEqual(["healthy", "healthy"])
})
