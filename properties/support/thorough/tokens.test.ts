/** Hostile tokens are replayed by the real command, as if a user had pasted them. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { scenarios } from "#systems"
import { hostileTokens } from "../../cli/hostile-tokens.ts"
import { costOf } from "./command-cost.ts"

/** 300 s of `web/retry-storm` under a design that no single change fixes, so that its report tries many. */
const manyReruns =
  "sg1.TZNBC8IwDIX_ysh5xYn1MvDgv1CGh3QNm1DNTDtHBf-7ZFI05PB4vFPyvQ7OO3d6DUed6q9tUMNCbiOUJJtyo621za3aq_zuoahGgWQO0MJEYoQec0FyYtGHQRxRyK9WkgwtuNkPpBm8Y8jp2msKw4I5Qg0eEzqMyrc1PQupyU-SwCvkcSQP7183Lh8OLgo"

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
      { numRuns: 20, endOnFailure: true, examples: [[manyReruns]] },
    )
  })
})
