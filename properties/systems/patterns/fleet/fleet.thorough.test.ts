/** The thorough counterpart of fleet.slow.test.ts. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { named: scenario, play } = playing("fleet")
withoutStacks()

const errors = (result: ReturnType<typeof play>) => figure(result, "errors")

describe("a release", () => {
  it("that is faulty fails 50 % of all requests, but fewer than 500 requests with a canary", () => {
    const result = play("bad-release")
    expect(violated(result)).toEqual([...scenario("bad-release").about, "users-get-a-good-release"])
    expect(errors(result)).toBeGreaterThan(30_000)
    expect(errors(play("bad-release", { design: { rollout: "canary" } }))).toBeLessThan(500)
  })
})

describe("an autoscaler", () => {
  it.each([
    ["running-only", 19],
    ["count-booting", 1],
  ])("that needs one more server, with autoscale=%s, starts %i", (autoscale, started) => {
    expect(figure(play("autoscaler-overshoot", { design: { autoscale } }), "servers started by the autoscaler")).toBe(
      started,
    )
  })

  it("that measures the backlog converts 10,000 images while 10 servers convert 20 % of them", () => {
    const fifteenMinutes = 15 * 60_000_000
    const requestsOnly = play("backlog", { until: fifteenMinutes })
    expect(violated(requestsOnly)).toEqual(scenario("backlog").about)
    expect(figure(requestsOnly, "backlog of images")).toBeGreaterThan(7500)
    // 60 servers need 667 s, plus about 30 s to boot.
    const result = play("backlog", { design: { measure: "backlog" }, until: fifteenMinutes })
    expect(figure(result, "last image converted")).toBeGreaterThan(677)
    expect(figure(result, "last image converted")).toBeLessThan(720)
  })
})

describe("a health checker", () => {
  const outage = (heal: string) => play("self-healing-outage", { design: { heal } })
  const replaced = (result: ReturnType<typeof play>) => figure(result, "unhealthy servers replaced")

  it("replaces all 20 servers because their database is slow, which causes a 3-minute outage", () => {
    const result = outage("unlimited")
    expect(violated(result)).toEqual(expect.arrayContaining([...scenario("self-healing-outage").about]))
    expect(replaced(result)).toBe(20)
    expect(errors(result)).toBeGreaterThan(180 * 1600)
  })

  it("keeps 15 of the 20 servers with a disruption budget", () => {
    const result = outage("disruption-budget")
    expect(replaced(result)).toBe(5)
    expect(errors(result)).toBeLessThan(20_000)
  })
})
