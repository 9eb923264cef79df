/** Each model and each ready-made invariant gives the right verdict at its first use: in a short search with the default options. */
import { shake } from "snowglobe"
import { describe, expect, it } from "vitest"
import { runs, seed } from "../../../support/thorough/scale.ts"
import { invariants, models } from "./pairs.fixtures.ts"

const pairs = [
  ...Object.entries(models).map(([name, pair]) => [`Model.${name}`, pair] as const),
  ...Object.entries(invariants).map(([name, pair]) => [`Invariant.${name}`, pair] as const),
]

describe.each(pairs)("%s", (_, systemOf) => {
  const search = (isFlawed: boolean) => shake(systemOf(isFlawed), { seed, numRuns: runs(50) })

  it("passes a correct system", () => {
    const { verdict, inconclusive, defect, violation } = search(false)
    expect(verdict, inconclusive ?? defect?.line ?? violation?.reason).toBe("holds")
  })

  it("finds a flawed one", () => expect(search(true).violation?.invariant).toBe("rule"))
})
