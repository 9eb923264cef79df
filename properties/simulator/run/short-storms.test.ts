/** A storm can be searched, however short it is. */
import { defineScenario, shake } from "snowglobe"
import { expect, it } from "vitest"
import { oneNode } from "../../../demos/register.ts"

it.for([1, 10, 50, 51])("a storm of %i ms can be searched", (millis) => {
  const scenario = defineScenario({ system: oneNode, storm: { millis, operations: 4 } })
  const { runs, violation } = shake(scenario, { seed: 1, numRuns: 12 })
  expect({ runs, violation }).toEqual({ runs: 12, violation: undefined })
})

it("a storm of 0 ms is refused when it is searched", () => {
  const scenario = defineScenario({ system: oneNode, storm: { millis: 0 } })
  expect(() => shake(scenario, { seed: 1, numRuns: 2 })).toThrow("storm.millis is 0, which leaves no time")
})
