/** The slow counterpart of web.test.ts. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("web")
withoutStacks()

describe("a slow query", () => {
  it("delays static pages, unless connection checkouts have a timeout", () => {
    const slow = play("slow-query")
    expect(violated(slow)).toEqual(expect.arrayContaining(["static-pages-stay-fast", "checkouts-meet-their-deadline"]))
    expect(figure(slow, "a page waited for")).toBeGreaterThan(15_000)
    const bounded = play("slow-query", { design: { pool: "bounded" } })
    expect(violated(bounded)).toEqual([])
    expect(figure(bounded, "a page waited for")).toBeLessThan(1)
  })
})

describe("retries", () => {
  /** The time from the end of the faults (at 20 s) until requests succeed in time again, in seconds. */
  const recoverySeconds = (design: Readonly<Record<string, string>>) =>
    figure(play("retry-storm", { design }), "late until") - 20

  it("keep a site down after the fault has ended", () => {
    const storm = play("retry-storm")
    expect(violated(storm)).toContain("recovers-after-faults")
    // 1,120 requests per second, with 4 attempts each.
    expect(figure(storm, "most attempts")).toBe(4480)
    expect(recoverySeconds({ retry: "backoff" })).toBeGreaterThan(35)
  })
})
