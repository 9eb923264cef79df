/** `shake` reports each blatant mutant of `npm run flaws` as a violation. */
import { expect, it } from "vitest"
import { systems } from "#systems"
import { sample } from "../support/thorough/scale.ts"
import { blatantRuns, search, searchFor } from "../tools/flaws/mutant.ts"
import { mutantsOf } from "../tools/flaws/mutants.ts"

it("a search for an unknown invariant is an error, not a surviving mutant", async () => {
  const [result] = await search([{ scenario: "queue/storm", design: {}, invariant: "typo", seed: 1, runs: 1 }])
  expect(result?.error).toMatch(/^queue\/storm has no invariant typo; it has .*depth-is-bounded/)
})

// One test, because one child process for all mutants is several times faster than one for each system.
it("every blatant mutant violates an invariant of its system", async () => {
  const blatant = sample(systems, 5).flatMap((system) =>
    mutantsOf(system.name)
      .filter(({ kind }) => kind === "blatant")
      .map((mutant) => ({ system, mutant })),
  )
  const results = await search(blatant.map(({ system, mutant }) => searchFor(system.name, mutant, 1, blatantRuns)))
  const missed = blatant.flatMap(({ system, mutant }, nth) => {
    const { found, error = "it survives" } = results[nth] ?? {}
    // A crash of the mutated code (`no-defects`) would say nothing about the invariants.
    const isCaught = system.invariants.some(({ name }) => name === found?.invariant)
    return isCaught ? [] : [`${system.name}: ${mutant.description}: ${found?.invariant ?? error}`]
  })
  expect(missed).toEqual([])
})
