/** Each model and each ready-made invariant gives the right verdict at its first use: in a short search with the default options. */
import { scenarioOf, shake } from "snowglobe"
import { describe, expect, it } from "vitest"
import { checkRange } from "#search"
import { runs, seed } from "../../../support/thorough/scale.ts"
import { invariants, models } from "./pairs.fixtures.ts"

const pairs = [
  ...Object.entries(models).map(([name, pair]) => [`Model.${name}`, pair] as const),
  ...Object.entries(invariants).map(([name, pair]) => [`Invariant.${name}`, pair] as const),
]

describe.each(pairs)("%s", (_, systemOf) => {
  const numRuns = runs(50)

  it("passes a correct system", () => {
    const { verdict, inconclusive, defect, violation } = shake(systemOf(false), { seed, numRuns })
    expect(verdict, inconclusive ?? defect?.line ?? violation?.reason).toBe("holds")
  })

  it("finds a flawed one", () => {
    const { findings } = checkRange(scenarioOf(systemOf(true)), { seed }, 0, numRuns)
    expect(findings).toMatchObject([{ _tag: "violation", invariant: "rule" }])
  })
})
