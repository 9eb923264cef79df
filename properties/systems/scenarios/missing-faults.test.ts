/** A card that is about a fault must not draw it at the time 0 in a run that lacks it. */
import { expect, it } from "vitest"
import { recordingInSteps, resolveSetup, run } from "#simulator/run"
import { finish } from "#simulator/util"
import { scenarios } from "#systems"

it.each(["Check-quorum", "Pre-vote"])("the card about %s refuses a run without faults", (concept) => {
  const scenario = scenarios.find(({ card }) => card?.concept === concept) ?? expect.fail()
  const input = { ...scenario.script(1), faults: [] }
  const problem = finish(recordingInSteps(run(scenario, input), resolveSetup(scenario, input)))
  expect(() => scenario.card?.views(problem, { isFix: false, problem, subjects: [] })).toThrow("The run has no fault.")
})
