/** Hostile tokens are replayed by the real command, as if a user had pasted them. */
import * as fc from "fast-check"
import { describe, expect, it, vi } from "vitest"
import { Run } from "#simulator/run"
import { scenarios } from "#systems"
import { hostileTokens } from "../../cli/hostile-tokens.ts"
import { runCli } from "../../cli/run-cli.ts"
import { costOf } from "./command-cost.ts"

/** 300 s of `web/retry-storm` under a design that no single change fixes, so that its report tries many. */
const manyReruns =
  "sg1.TZNBC8IwDIX_ysh5xYn1MvDgv1CGh3QNm1DNTDtHBf-7ZFI05PB4vFPyvQ7OO3d6DUed6q9tUMNCbiOUJJtyo621za3aq_zuoahGgWQO0MJEYoQec0FyYtGHQRxRyK9WkgwtuNkPpBm8Y8jp2msKw4I5Qg0eEzqMyrc1PQupyU-SwCvkcSQP7183Lh8OLgo"

/** 500 calls of `geodns/drill` under 10 changed designs. Each of its events costs about twice as much as one of an idle run. */
const costlyEvents =
  "sg1.TZPBasMwDIZfpegcQwftJbDDDnuEncYOjq3WIo6VWUppGHv3IjdrZ3wwvy3_ktD3Ce_jhzu-tbX7Rxt0sDUrVsoZOng5HPbT7mi9uu_Xv9O--4GEPmuCHgoX85o5U1ihByquAWnEshHaqhHOl6YFH5JJqubhY6woAj2IeqXgfFmDb7MtugyPdzjNap-Xa-TJU4EOTp7ycB9xr45LsCz4gjVzg0ISxgcV3wvXxSp5QvQMmrCeTUnrUCm6kDmMlinPZBMJXNBVPBObrcwbdFuwoIjd9KA8YoHfrxsg3hb"

/** 4,196 calls of `projection/nightly-summary`. Each of its events costs about 6 times as much as one of an idle run. */
const manyCalls =
  "sg1.TZPLagMxDEV_JWhtQwrpZqCL_kChm25KCIrjzIixLePHTEPpvxdpCInxQuBr6-F7vuH0sZy-Pt9l7Z5oA_M8wkTj1MLN1h4jFnHXy-Gwj7tXmdy23-7R3vyC4xipwQD1lpyXyh2nayDX1K612ZVSBaPnIuvn6gplSSbiybs5MyWRr9Qmu5BfwYCiDQNwslgKLRjAwIi5ig5JGLhyEAZcYDeDgZ4dVnlmC3yRxpgqJxggY5kVm3MnvZXYOmxusj0_cGo8e6kqYRRHaoatJ8ytFyWQR9VnLpKLsy_qLq3P_7SC2vmlY7D33yj-6otPTt_sSXv2F_h74H78BwIFpK"

/** The events that a token's run and the reruns of its report may have together. */
const eventBudget = 500_000
/** A rerun checks the budget after this many events. */
const eventsPerCheck = 250

/** The events of each run that the replay of a token starts. The first is the token's own run. */
const eventsOfRuns = async (token: string): Promise<readonly number[]> => {
  using advance = vi.spyOn(Run.prototype, "advance")
  await runCli("replay", token, "--max-time", "600s")
  return [...new Set(advance.mock.contexts as Run[])].map(({ world }) => world.simulation.events)
}

describe("thoroughly", () => {
  it("each hostile token ends in a verdict or one line within its event budget and 500 MB", async () => {
    await fc.assert(
      fc.asyncProperty(hostileTokens(scenarios), async (token) => {
        const { code, megabytes, lines } = costOf(["replay", token])
        expect(code).toBeOneOf([0, 1, 2, 3])
        expect(lines.length).toBeLessThanOrEqual(1)
        expect(megabytes).toBeLessThan(500)
        // Only a violation has a report.
        if (code === 1) {
          const [own = expect.fail("No run was counted."), ...reruns] = await eventsOfRuns(token)
          const total = reruns.reduce((sum, events) => sum + events, own)
          expect(total).toBeLessThanOrEqual(Math.max(own, eventBudget) + eventsPerCheck)
        }
      }),
      { numRuns: 20, endOnFailure: true, examples: [[manyReruns], [costlyEvents], [manyCalls]] },
    )
  })
})
