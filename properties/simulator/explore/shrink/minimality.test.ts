// @module-tag slow
/** Tests that the counterexamples of flawed designs are 1-minimal, and almost always as small as the smallest known. */
import { expect, it } from "vitest"
import { shake, type ViolationFound } from "#explore"
import { encodeToken, type Input, inPart, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { isThorough, rotating, sample } from "../../../support/thorough/scale.ts"
import { withoutStacks } from "../../../systems/play.ts"
import { linesOf, minLines, seedsInTests, shrinkCases, shrinkSeed, smallStorm } from "./cases.ts"

withoutStacks()

/**
 * Asserts that an input violates the invariant with its original seed, and no longer does if any operation or fault is
 * removed.
 */
const expectMinimal = (scenario: Scenario, { input, drawnFrom, invariant }: ViolationFound): void => {
  const isBroken = (input: Input): boolean =>
    run(scenario, input, { keep: "nothing", digest: false, only: invariant }).invariants.some(
      ({ part, name, verdict }) => inPart(part, name) === invariant && verdict === "violated",
    )
  expect(isBroken(input)).toBe(true)
  expect(input.seed).toBe(drawnFrom.seed)
  for (const list of ["faults", "operations"] as const) {
    for (const gone of input[list]) {
      const rest = (input[list] as readonly { readonly id: string }[]).filter((each) => each !== gone)
      expect(isBroken({ ...input, [list]: rest }), `without ${gone.id}`).toBe(false)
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
const seeds = sample(Object.entries(seedsInTests), 2).flatMap(([name, many]) =>
  Array.from({ length: Math.ceil(many / (isThorough ? 8 : 48)) }, (_, nth) => [name, nth + 1] as const),
)

it("almost every counterexample of the replicated log is as small as the smallest known", { tags: "thorough" }, () => {
  const larger = seeds.filter(([name, seed]) => {
    const violation = shrinkSeed(shrinkCases.find((each) => each.name === name) as (typeof shrinkCases)[number], seed)
    expectMinimal(smallStorm, violation)
    const lines = linesOf(violation)
    if (lines <= 3) expect(encodeToken(violation.input, "0".repeat(8), smallStorm)?.length).toBeLessThan(200)
    return lines > (minLines[name] ?? 0)
  })
  expect(larger.length / seeds.length, larger.join(" ")).toBeLessThanOrEqual(isThorough ? 0.05 : 0.1)
})
