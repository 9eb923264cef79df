/** Whatever somebody pastes, it ends in a verdict or in one line. All five hundred tokens are for `npm run thorough`. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { scenarios } from "#scenarios"
import { ask } from "./ask.ts"
import { hostile } from "./hostile.ts"

it("a hostile token ends in a verdict or in one line", async () => {
  const areRefused = new Set<boolean>()
  await fc.assert(
    fc.asyncProperty(hostile(scenarios), async (token) => {
      const { code, out, err } = await ask("replay", token, "--max-time", "200ms")
      areRefused.add(code === 3)
      expect(code).toBeOneOf([0, 1, 2, 3])
      expect(out === "").toBe(code === 3)
      expect(err.length).toBeLessThanOrEqual(1)
    }),
    { seed: 7, numRuns: 12 },
  )
  // Some are refused, and some played: to which verdict depends on how far the machine gets in the time.
  expect(areRefused).toEqual(new Set([true, false]))
})
