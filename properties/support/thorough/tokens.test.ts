/** Hostile tokens are replayed by the real command, as if a user had pasted them. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { scenarios } from "#systems"
import { hostileTokens, quietDay } from "../../cli/hostile-tokens.ts"
import { costOf } from "./command-cost.ts"

/** 300 s of `web/retry-storm` under a design that no single change fixes, so that its report tries many. */
const manyReruns =
  "sg1.TZNBC8IwDIX_ysh5xYn1MvDgv1CGh3QNm1DNTDtHBf-7ZFI05PB4vFPyvQ7OO3d6DUed6q9tUMNCbiOUJJtyo621za3aq_zuoahGgWQO0MJEYoQec0FyYtGHQRxRyK9WkgwtuNkPpBm8Y8jp2msKw4I5Qg0eEzqMyrc1PQupyU-SwCvkcSQP7183Lh8OLgo"

/**
 * The CPU seconds of a plain run with as many events as a token's report may use, which are about 5 on a fast machine. That budget counts
 * events, so that a report is the same on every machine. Its time therefore has to be measured here.
 */
const secondsOfBudget = (): number =>
  costOf(["replay", quietDay, "--max-events", "500000", "--max-time", "600s", "--max-memory", "2GB"]).cpuSeconds

describe("thoroughly", { tags: "thorough" }, () => {
  it("each hostile token ends in a verdict or one line within 500 MB, and 10 s or 2× the time of its event budget", async () => {
    await fc.assert(
      fc.property(hostileTokens(scenarios), (token) => {
        const { code, cpuSeconds, megabytes, lines } = costOf(["replay", token])
        expect(code).toBeOneOf([0, 1, 2, 3])
        expect(lines.length).toBeLessThanOrEqual(1)
        if (cpuSeconds >= 10) expect(cpuSeconds).toBeLessThan(2 * secondsOfBudget())
        expect(megabytes).toBeLessThan(500)
      }),
      { numRuns: 20, endOnFailure: true, examples: [[manyReruns]] },
    )
  })
})
