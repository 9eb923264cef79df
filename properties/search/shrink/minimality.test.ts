// @module-tag slow
/** Tests that the counterexamples of flawed designs are 1-minimal, and almost always as small as the smallest known. */
import { expect, it } from "vitest"
import { shake, type ViolationFound } from "#search"
import { encodeToken, type Input, inPart, run, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { reasonOf } from "../../../src/search/run-range.ts"
import { isThorough, rotating } from "../../support/thorough/scale.ts"
import { withoutStacks } from "../../systems/play.ts"
import { linesOf, minLines, seedsInTests, shrinkCases, shrinkSeed, smallStorm } from "./cases.ts"

withoutStacks()

/**
 * Asserts that an input violates the invariant with its original seed, and no longer does for the same reason if any
 * operation or fault is removed.
 */
const expectMinimal = (scenario: Scenario, { input, drawnFrom, invariant }: ViolationFound): void => {
  const reasonIn = (input: Input): string | undefined => {
    const result = run(scenario, input, { keep: "nothing", digest: false, only: invariant })
    const found = result.invariants.find(({ part, name }) => inPart(part, name) === invariant)
    return found?.verdict === "violated" ? reasonOf(result, found) : undefined
  }
  const reason = reasonIn(drawnFrom) ?? expect.fail("The original input passes.")
  expect(reasonIn(input)).toBe(reason)
  expect(input.seed).toBe(drawnFrom.seed)
  for (const list of ["faults", "operations"] as const) {
    for (const gone of input[list]) {
      const rest = (input[list] as readonly { readonly id: string }[]).filter((each) => each !== gone)
      expect(reasonIn({ ...input, [list]: rest }), `without ${gone.id}`).not.toBe(reason)
    }
  }
}

const designs = scenarios.flatMap((storm) => {
  const [part, ...others] = Object.values(storm.parts)
  if (part === undefined || others.length > 0 || !storm.name.endsWith("/storm")) return []
  return Object.entries(part.system.designs).flatMap(([choice, { values }]) =>
    Object.entries(values).flatMap(
      ([
        value,
        {
          breaks: [invariant],
        },
      ]) =>
        invariant === undefined
          ? []
          : [{ name: `${storm.name} ${choice}=${value}`, storm, design: { [choice]: value }, invariant }],
    ),
  )
})

it.each(rotating(designs, isThorough ? 40 : 160))(
  "$name: nothing can be removed from the counterexample",
  ({ storm, design, invariant }) => {
    const { violation } = shake(storm, { seed: 1, numRuns: 1000, design, invariant })
    if (violation === undefined) expect.fail("It found nothing.")
    expectMinimal(storm, violation)
  },
)

/** The seeds to test for each flawed design of the replicated log. */
const seeds = Object.entries(seedsInTests).flatMap(([name, many]) =>
  Array.from({ length: Math.ceil(many / 8) }, (_, nth) => [name, nth + 1] as const),
)

it("almost every counterexample of the replicated log is as small as the smallest known", { tags: "thorough" }, () => {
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
