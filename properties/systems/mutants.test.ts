/** The mutants of `npm run flaws` still apply to the sources. */
import { describe, expect, it } from "vitest"
import { systems } from "#systems"
import { mutatedSources } from "../tools/flaws/mutant.ts"
import { mutantsOf } from "../tools/flaws/mutants.ts"

describe.each(systems)("the mutants of $name", ({ name, invariants }) => {
  const all = mutantsOf(name)
  const blatant = all.filter(({ kind }) => kind === "blatant")

  it("apply to the sources, and include a blatant one", () => {
    for (const mutant of all) {
      expect(() => mutatedSources(mutant)).not.toThrow()
      for (const { original, mutated } of mutant.edits) expect(mutated).not.toBe(original)
      if (mutant.violates !== undefined) expect(invariants.map((each) => each.name)).toContain(mutant.violates)
    }
    expect(blatant).not.toEqual([])
  })
})
