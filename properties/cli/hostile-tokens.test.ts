// @module-tag slow
/** Whatever somebody pastes, it ends in a verdict or in one line. All five hundred tokens are for `npm run thorough`. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { scenarios } from "#scenarios"
import { hostile } from "./hostile-tokens.ts"
import { ask } from "./run-cli.ts"

it("a hostile token ends in a verdict or in one line", async () => {
  const codes = new Set<number>()
  await fc.assert(
    fc.asyncProperty(hostile(scenarios), async (token) => {
      const { code, out, err } = await ask("replay", token, "--max-events", "20000")
      codes.add(code)
      expect(code).toBeOneOf([0, 1, 2, 3])
      expect(out === "").toBe(code === 3)
      expect(err.length).toBeLessThanOrEqual(1)
    }),
    { seed: 7, numRuns: 12 },
  )
  // Runs are cut short by their events, not by the machine's speed: each time the same ones break, stay open or are refused.
  expect([...codes]).toEqual(expect.arrayContaining([1, 2, 3]))
})
