/** The slow counterpart of schedule.test.ts. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runOfBatch, targetedRun, withBatchDesign } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { defineScenario, run, type Scenario, scenarioOf, validateInput } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { paxos } from "../../demos/protocols/paxos.ts"
import { quorum } from "../../demos/protocols/quorum.ts"
import { deposits } from "../../demos/services/deposits/system.ts"
import { scheduleOf } from "../../src/search/schedule.ts"
import type { StrategyName } from "../../src/search/strategies/targeted.ts"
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

/** The faults that a strategy chooses in one run. If it chooses them as the run proceeds, those of the workload are not its own. */
const ownFaults = (scenario: Scenario, strategy: StrategyName, nth: number) => {
  const generate = (mayRun: boolean) => targetedRun(scenario, (drawn) => drawn, 1, nth, strategy, mayRun)
  const { input, begun } = generate(true)
  begun?.stop()
  if (begun === undefined) return input.faults
  const prepared = generate(false).input.faults.map(({ id }) => id)
  return input.faults.filter(({ id, kind }) => !prepared.includes(id) && kind !== "drift")
}

const turns = [1, 2, 3, 4, 5, 6, 7, 8]
const isIdle = (scenario: Scenario, strategy: StrategyName) =>
  turns.every((nth) => ownFaults(scenario, strategy, nth).length === 0)

it.each(["cluster", "replication", "ring", "dynamo", "queue", "projection", "geodns"])(
  "schedules no strategy for %s that never injects a fault",
  (system) => {
    const storm = scenarioNamed(`${system}/storm`)
    const strategies = [...new Set(scheduleOf(storm))]
    expect(strategies.filter((strategy) => isIdle(storm, strategy))).toEqual(["healthy"])
  },
)

it.each(["checkout", "partitioned-log", "row-locks"])(
  "aims faults at %s, even in a run without an election",
  (system) => expect(isIdle(scenarioNamed(`${system}/storm`), "leader")).toBe(false),
)

it.each([scenarioOf(paxos), scenarioNamed("replication/storm")])(
  "chooses the same faults for $name, however its runs are displayed",
  (scenario) => {
    const { board, picture, routine, isTurningPoint, ...undisplayed } = scenario.system
    const searchOf = (system: Scenario["system"]) => {
      const variant = { ...scenario, system }
      const schedule = scheduleOf(variant)
      return { schedule, faults: [...new Set(schedule)].map((strategy) => ownFaults(variant, strategy, 1)) }
    }
    const expected = searchOf(scenario.system)
    expect(searchOf(undisplayed)).toEqual(expected)
    expect(searchOf({ ...scenario.system, isTurningPoint: () => true })).toEqual(expected)
  },
)
