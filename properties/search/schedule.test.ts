/** The schedule of a search: every strategy keeps to the scenario's limits, and `holds` makes the runs of `shake`. */
import type * as fc from "fast-check"
import { expect, it } from "vitest"
import { inputOfBatch } from "#search"
import { holds } from "#search/testing"
import { type Input, type Scenario, scenarioOf } from "#simulator/run"
import { scenarios } from "#systems"
import { paxos } from "../../demos/protocols/paxos.ts"
import { scheduleOf } from "../../src/search/schedule.ts"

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
  ["cluster/storm", "tiers", 10],
  ["replication/storm", "lasting", 11],
  ["replication/storm", "quorums", 9],
  ["replication/storm", "rounds", 9],
])("gives %s the strategy %s in at least 1 of %i runs", (name, strategy, period) => {
  const cycle = scheduleOf(scenarios.find((each) => each.name === name) as Scenario)
  expect(cycle.filter((each) => each === strategy).length).toBeGreaterThanOrEqual(cycle.length / period)
})
