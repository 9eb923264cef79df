/**
 * Every system under random faults: its default design satisfies every invariant, and each other design violates
 * the invariants that it declares.
 */

import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { matrixRowsOf, replayCounterexample, shake } from "#search"
import { reportOf } from "#search/report"
import { type System, spellDesign } from "#simulator/kit"
import { openToken, run } from "#simulator/run"
import { type FaultKind, faultShape } from "#simulator/world"
import { isLong, isMain, rotating, runs, sample } from "../support/thorough/scale.ts"
import { expectAsDeclared, systems } from "./design-checks.ts"
import { recoversSoonAfter } from "./more-time.ts"
import { withoutStacks } from "./play.ts"

withoutStacks()

const declarationsOf = ({ designs, pairs = [] }: Pick<System, "designs" | "pairs">) => [
  ...Object.entries(designs).flatMap(([choice, { values }]) =>
    Object.entries(values).map(([value, declared]) => ({ ...declared, values: { [choice]: value } })),
  ),
  ...pairs,
]

describe.each(systems)("$name", ({ system, storm }) => {
  const [, ...others] = matrixRowsOf(system)

  // The specification of a main system has this test.
  if (!isMain(storm.name))
    it("satisfies every invariant in random runs with many faults", () => {
      const { violations, defect, faultsFired } = shake(storm, { seed: 1, numRuns: runs(isLong(storm.name) ? 5 : 15) })
      expect([violations, defect]).toEqual([[], undefined])
      const families = new Set(Object.keys(faultsFired).map((kind) => faultShape(kind as FaultKind).family))
      // Each run draws a subset of the 5 fault families.
      expect(families.size).toBeGreaterThanOrEqual(2)
    })

  it("has a replay token for each declared violation, which 5 s more do not end", () => {
    const stale = declarationsOf(system).flatMap(({ values, canBreak }) =>
      sample(Object.entries(canBreak), 3).flatMap(([invariant, token]) => {
        const input = replayCounterexample(storm, token, invariant)
        const isOfDesign = input && Object.entries(values).every(([choice, value]) => input.design[choice] === value)
        return isOfDesign && !recoversSoonAfter(storm, input, invariant) ? [] : [`${spellDesign(values)}: ${invariant}`]
      }),
    )
    expect(stale, `to replace these tokens, run: npm run generate -- counterexamples ${system.name}`).toEqual([])
  })

  it("blames no stored counterexample on a slow start", () => {
    const stored = declarationsOf(system).flatMap(({ canBreak }) => Object.entries(canBreak))
    // Only `available` has that hint, and only it sets `returnsWithin`.
    const available = system.invariants.flatMap(({ name, returnsWithin }) => (returnsWithin === undefined ? [] : name))
    for (const [invariant, token] of stored.filter(([name]) => available.includes(name))) {
      const { input } = Result.getOrThrow(openToken(token, [storm]))
      const result = run(storm, input)
      const { because } = result.invariants.find(({ name }) => name === invariant)?.violation ?? expect.fail(token)
      if (because.startsWith("no fault interferes"))
        expect(reportOf({ scenario: storm, input, result, invariant }).hint, token).toBeUndefined()
    }
  })

  // support/thorough/matrix.thorough.test.ts checks every row of every system.
  it.for(isMain(storm.name) ? rotating(others, 40) : [])(
    "finds the declared violations and no further one with $design",
    // The search of a flawed design stops at the violation. A correct design uses all of its runs, so it gets fewer.
    (row) => expectAsDeclared(storm, row, Object.values(row.declared).includes("violated") ? 300 : 20),
  )
})
