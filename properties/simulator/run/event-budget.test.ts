/** A budget counts each event of a run once, however the run is divided into steps. */
import { expect, it } from "vitest"
import { isOverBudget, run, runInSteps, withinEvents } from "#simulator/run"
import { scenarioNamed } from "#systems"

it.each([1, 2, 7, 200])("counts the events of a run in steps of %i", (step) => {
  const scenario = scenarioNamed("dynamo/stale-read")
  const input = scenario.script(1)
  const settings = { stopAtViolation: true }
  const { events } = run(scenario, input, settings)
  const exceeds = (budget: number) =>
    withinEvents(budget, () => {
      Array.from(runInSteps(scenario, input, settings, step))
      return isOverBudget()
    })
  expect([exceeds(events - 1), exceeds(events)]).toEqual([true, false])
})
