// @module-tag slow
/** The fleet system: how deploys, autoscaling and health checks affect users. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { named: scenario, play } = playing("fleet")
withoutStacks()

const errors = (result: ReturnType<typeof play>) => figure(result, "errors")

describe("a release", () => {
  it("causes downtime for the boot time of the only server, unless a replacement starts first", () => {
    const restart = play("restart")
    expect(violated(restart)).toEqual(scenario("restart").about)
    // 28 s at 50 requests per second, plus the requests in flight.
    expect(errors(restart)).toBeGreaterThanOrEqual(1400)
    expect(errors(restart)).toBeLessThan(1450)
    expect(errors(play("restart", { design: { surge: "one-extra" } }))).toBe(0)
  })

  it("overloads the remaining server out of 2, but not the remaining 2 out of 3", () => {
    const result = play("no-headroom")
    expect(violated(result)).toEqual(scenario("no-headroom").about)
    // For 2 × 28 s, 20 of 120 requests per second exceed the capacity, minus the 1 s of requests that the queues
    // absorb.
    expect(errors(result)).toBeGreaterThan(900)
    expect(errors(result)).toBeLessThan(1000)
    expect(errors(play("no-headroom", { size: { machines: 4 } }))).toBe(0)
    expect(errors(play("no-headroom", { design: { surge: "one-extra" } }))).toBe(0)
  })

  it("that is faulty fails 50 % of all requests, but fewer than 500 requests with a canary", {
    tags: "thorough",
  }, () => {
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
  ])("that needs one more server, with autoscale=%s, starts %i", { tags: "thorough" }, (autoscale, started) => {
    expect(figure(play("autoscaler-overshoot", { design: { autoscale } }), "servers started by the autoscaler")).toBe(
      started,
    )
  })

  it("that measures the backlog converts 10,000 images while 10 servers convert 20 % of them", {
    tags: "thorough",
  }, () => {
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

describe("a health checker", { tags: "thorough" }, () => {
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
