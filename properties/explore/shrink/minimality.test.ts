// @module-tag slow
/** What shakes of unsound designs end with: nothing can be left out of it, and hardly ever is anything smaller known. */
import { expect, it } from "vitest"
import { shake, type ViolationFound } from "#explore"
import { encodeToken, type Input, inPart, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { fewest, linesOf, seedsInTests, shrunk, smallStorm, unsound } from "../../../src/dev/bench/shrinking/known.ts"
import { withoutStacks } from "../../systems/play.ts"
import { isThorough, sample } from "../../thorough.ts"

withoutStacks()

/** It breaks the invariant under the dice with which it was found, and without any of its lines it does not. */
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

it.each(sample(designs, 80))(
  "$name: of what a shake finds, nothing can be left out",
  ({ storm, design, invariant }) => {
    const { violation } = shake(storm, { seed: 1, runs: 1000, design, invariant })
    if (violation === undefined) expect.fail("It found nothing.")
    expectMinimal(storm, violation)
  },
)

/** Of how many seeds the shakes of a design of the replicated log are shrunk. */
const seeds = Object.entries(seedsInTests).flatMap(([name, many]) =>
  Array.from({ length: Math.ceil(many / (isThorough ? 8 : 48)) }, (_, nth) => [name, nth + 1] as const),
)

it("is nearly always as small as is known, for each unsound design of the replicated log", () => {
  const larger = seeds.filter(([name, seed]) => {
    const { violation } = shrunk(unsound.find((each) => each.name === name) as (typeof unsound)[number], seed)
    expectMinimal(smallStorm, violation)
    const lines = linesOf(violation)
    if (lines <= 3) expect(encodeToken(violation.input, "0".repeat(8), smallStorm)?.length).toBeLessThan(200)
    return lines > (fewest[name] ?? 0)
  })
  expect(larger.length / seeds.length, larger.join(" ")).toBeLessThanOrEqual(isThorough ? 0.05 : 0.1)
})
