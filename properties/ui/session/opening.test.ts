/** Tests where the opening of a user's scenario pauses its run. */
import { expect, it } from "vitest"
import { defineScenario, type ScenarioOpening } from "#simulator/run"
import { replication } from "#systems/replication"
import { openingOf } from "../../../src/ui/session/opening.ts"

const question = "Does n1 recover?"

const scenarioWith = (opening: ScenarioOpening, crashAt = 500) =>
  defineScenario({
    system: replication,
    name: "replication/mine",
    opening,
    script: { calls: [], faults: [{ kind: "crash", target: "n1", at: crashAt }], calmAt: 2000, until: 5000 },
  })

it.each([0.25, 1, 1900])("an opening at %d is at the time of a fault with the same `at`", (at) => {
  const scenario = scenarioWith({ at, question }, at)
  const { faults } = scenario.script(1)
  expect(openingOf(scenario, faults).at).toBe(faults[0]?.at)
})

it.each([
  [{ at: 500_000, question }, "opening.at is 500000 ms, but the script ends at 5000 ms"],
  [{ at: "1s", question }, "opening.at"],
  [{ at: 500, question, select: "n1" }, "select"],
])("refuses the opening %o", (opening, message) => {
  expect(() => scenarioWith(opening as ScenarioOpening).script(1)).toThrow(message)
})
