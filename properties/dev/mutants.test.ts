/** The mutants of `npm run flaws` still apply to the sources, and `shake` reports each blatant one as a violation. */
import { describe, expect, it } from "vitest"
import { systems } from "#systems"
import { blatantRuns, mutatedSource, search, searchFor } from "../../src/dev/bench/flaws/mutant.ts"
import { mutants } from "../../src/dev/bench/flaws/mutants/index.ts"

describe.each(systems)("the mutants of $name", ({ name, invariants }) => {
  const all = mutants[name] ?? []
  const blatant = all.filter(({ kind }) => kind === "blatant")

  it("apply to the sources, and include a blatant one", () => {
    for (const mutant of all) {
      expect(() => mutatedSource(mutant)).not.toThrow()
      expect(mutant.mutated).not.toBe(mutant.original)
      if (mutant.violates !== undefined) expect(invariants.map((each) => each.name)).toContain(mutant.violates)
    }
    expect(blatant).not.toEqual([])
  })

  it.each(blatant)("are found if $description", { tags: "slow" }, async (mutant) => {
    const { found, error } = await search(searchFor(name, mutant, 1, blatantRuns))
    expect(error).toBeUndefined()
    // A crash of the mutated code would say nothing about the invariants.
    expect(invariants.map((each) => each.name)).toContain(found?.invariant)
  })
})
