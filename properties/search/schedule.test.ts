/** The schedule of a search: every strategy keeps to the scenario's limits, and `holds` makes the runs of `shake`. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { inputOfBatch, targetedRun, withBatchDesign } from "#search"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { defineScenario, type Input, run, type Scenario, scenarioOf, validateInput } from "#simulator/run"
import { scenarios } from "#systems"
import { paxos } from "../../demos/protocols/paxos.ts"
import { quorum } from "../../demos/protocols/quorum.ts"
import { deposits } from "../../demos/services/deposits/system.ts"
import { scheduleOf } from "../../src/search/schedule.ts"
import { runs } from "../support/thorough/scale.ts"

it.each([paxos, quorum, deposits])("keeps every strategy within the limits of $name", { tags: "slow" }, (system) => {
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

it.each([0, 4])("gives holds the generated runs of shake, from the path %i on", async (skipped) => {
  const seen: Input[] = []
  const watch: fc.Plugin<[Input]> = () => ({
    decorateRun: (next) => (value, context) => {
      seen.push(value[0])
      return next(value, context)
    },
  })
  await holds(paxos, { seed: 1, numRuns: 5, path: `${skipped}`, plugins: [watch] })
  expect(seen).toEqual([0, 1, 2, 3, 4].map((nth) => inputOfBatch(scenarioOf(paxos), { seed: 1 }, skipped + nth)))
})

it.each([
  ["cluster/storm", "region", 10],
  ["replication/storm", "lasting", 11],
  ["replication/storm", "quorums", 9],
  ["replication/storm", "rounds", 9],
])("gives %s the strategy %s in at least 1 of %i runs", (name, strategy, period) => {
  const cycle = scheduleOf(scenarios.find((each) => each.name === name) as Scenario)
  expect(cycle.filter((each) => each === strategy).length).toBeGreaterThanOrEqual(cycle.length / period)
})
