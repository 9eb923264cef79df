/** The thorough counterpart of minimality.slow.test.ts. */
import { expect, it } from "vitest"
import { encodeToken } from "#simulator/run"
import { withoutStacks } from "../../systems/play.ts"
import { linesOf, minLines, seedsInTests, shrinkCases, shrinkSeed, smallStorm } from "./cases.ts"
import { expectMinimal } from "./minimality.fixtures.ts"

withoutStacks()

/** The seeds to test for each flawed design of the replicated log. */
const seeds = Object.entries(seedsInTests).flatMap(([name, many]) =>
  Array.from({ length: Math.ceil(many / 8) }, (_, nth) => [name, nth + 1] as const),
)

it("almost every counterexample of the replicated log is as small as the smallest known", () => {
  const larger = seeds.filter(([name, seed]) => {
    const violation = shrinkSeed(shrinkCases.find((each) => each.name === name) as (typeof shrinkCases)[number], seed)
    expectMinimal(smallStorm, violation)
    const lines = linesOf(violation)
    if (lines <= 3) expect(encodeToken(violation.input, "0".repeat(8), smallStorm)?.length).toBeLessThan(200)
    // The smallest known input may violate the invariant for another reason, and is then reported beside the result.
    return Math.min(lines, linesOf(violation.otherwise ?? violation)) > (minLines[name] ?? 0)
  })
  expect(larger.length / seeds.length, larger.join(" ")).toBeLessThanOrEqual(0.05)
})
