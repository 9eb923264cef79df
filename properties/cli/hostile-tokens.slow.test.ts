/** Replaying any token ends in a verdict or a one-line error. `npm run thorough` also limits its time and memory. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { scenarios } from "#systems"
import { hostileTokens } from "./hostile-tokens.ts"
import { runCli } from "./run-cli.ts"

it("a hostile token ends in a verdict or a one-line error", async () => {
  const codes = new Set<number>()
  await fc.assert(
    fc.asyncProperty(hostileTokens(scenarios), async (token) => {
      const { code, out, err } = await runCli("replay", token, "--max-events", "20000")
      codes.add(code)
      expect(code).toBeOneOf([0, 1, 2, 3])
      expect(out === "").toBe(code === 3)
      expect(err.length).toBeLessThanOrEqual(1)
    }),
    { seed: 1, numRuns: 12 },
  )
  // The limit is on events instead of time, so the same tokens are violated, unknown or rejected on every machine.
  expect([...codes]).toEqual(expect.arrayContaining([1, 2, 3]))
})
