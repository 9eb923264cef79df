/** A storm can be searched, however short it is. */
import { defineScenario, shake } from "snowglobe"
import { expect, it } from "vitest"
import { oneNode } from "../../../demos/register.ts"

it.for([0, 1, 10, 50, 51])("a storm of %i ms can be searched", (millis) => {
  const scenario = defineScenario({ system: oneNode, storm: { millis, operations: 4 } })
  const { runs, violation } = shake(scenario, { seed: 1, numRuns: 20 })
  expect({ runs, violation }).toEqual({ runs: 20, violation: undefined })
})
