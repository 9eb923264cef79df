/** Plain fast-check properties over `run`, for the invoice service of the tutorial. */
import * as fc from "fast-check"
import { defineScenario, type Input, run, scenarioOf, shrink } from "snowglobe"
import { invoices } from "../tutorial/final/invoices.ts"

const scenario = scenarioOf(invoices)

export const noViolation = fc.property(scenario.inputs, (input) => {
  const { outcome, verdict } = run(scenario, input)
  return (outcome === "done" || outcome === "horizon") && verdict !== "violated"
})

/** Stops fast-check at its first failure, and shrinks that input with Snowglobe's shrinker. */
export const findAndShrink = async () => {
  const flawed = defineScenario({ system: invoices, design: { write: "unsynced" } })
  const failures: Input[] = []
  const property = fc.property(flawed.inputs, (input) => {
    const passes = run(flawed, input).verdict !== "violated"
    if (!passes) failures.push(input)
    return passes
  })
  const error = await fc.assert(property, { seed: 1, endOnFailure: true }).catch((rejected: unknown) => rejected)
  const [generated] = failures
  if (generated === undefined) throw new Error("No input violated the invariant.", { cause: error })
  return { generated, shrunk: shrink(flawed, generated, "unique").input }
}
