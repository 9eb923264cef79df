// @module-tag slow
/** A run must not depend on where it is paused. */
import { expect, it } from "vitest"
import { run, runInSteps } from "#run"
import { scenarios } from "#scenarios"

// This scenario has events at exactly the time of its first completion check.
const scenario = scenarios.find(({ name }) => name === "fleet/self-healing-outage") ?? expect.fail("It is missing.")

it.each([7, 250])("a run in steps of %i events has the digest of an uninterrupted run", (events) => {
  const steps = runInSteps(scenario, scenario.script(1), {}, events)
  let next = steps.next()
  while (next.done !== true) next = steps.next()
  expect(next.value.digest).toBe(run(scenario, scenario.script(1)).digest)
})
