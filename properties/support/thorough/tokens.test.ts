/** Hostile tokens are replayed by the real command, as if a user had pasted them. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { scenarios } from "#systems"
import { hostileTokens } from "../../cli/hostile-tokens.ts"
import { costOf } from "./command-cost.ts"

describe("thoroughly", { tags: "thorough" }, () => {
  it("each hostile token ends in a verdict or one line within 10 s and 500 MB", async () => {
    await fc.assert(
      fc.property(hostileTokens(scenarios), (token) => {
        const { code, cpuSeconds, megabytes, lines } = costOf(["replay", token])
        expect(code).toBeOneOf([0, 1, 2, 3])
        expect(lines.length).toBeLessThanOrEqual(1)
        expect(cpuSeconds).toBeLessThan(10)
        expect(megabytes).toBeLessThan(500)
      }),
      { numRuns: 20, endOnFailure: true },
    )
  })
})
