/** Constraints on parameters apply even if their ranges have too many combinations to list. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { always, defineSystem } from "#simulator/kit"
import { drawValues, scenarioOf, storm } from "#simulator/run"
import { applyConstraints, unmetConstraints } from "../../../src/simulator/run/scenario/constraints.ts"
import { runs, seed } from "../../support/thorough/scale.ts"

const millis = (value: number) => ({ description: "A duration in milliseconds.", min: 1, max: 60_000, default: value })

const leases = scenarioOf(
  defineSystem({
    name: "leases",
    description: "A node has 3 related timeouts.",
    parameters: { retry: millis(10), renewal: millis(100), lease: millis(1000) },
    constraints: [
      {
        rule: "retry < renewal < lease",
        on: ["retry", "renewal", "lease"],
        holds: ({ retry, renewal, lease }) => retry < renewal && renewal < lease,
      },
    ],
    nodes: { holder: Effect.never },
    invariants: { none: always("It checks nothing.", () => {}) },
  }),
)

it("random inputs meet the constraints", () => {
  for (const { size } of drawValues(storm(leases), { seed, numRuns: runs(10) }))
    expect(unmetConstraints(leases, size)).toEqual([])
})

it("the free parameters change to meet a constraint, and the others stay", () => {
  const value = fc.integer({ min: 1000, max: 59_000 })
  return fc.assert(
    fc.property(fc.record({ retry: value, renewal: value, lease: value }), (size) => {
      const applied = applyConstraints(leases, size, ["retry", "lease"])
      expect(unmetConstraints(leases, applied)).toEqual([])
      expect(applied.renewal).toBe(size.renewal)
    }),
    { numRuns: runs(10) },
  )
})
