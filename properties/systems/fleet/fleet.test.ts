// @module-tag slow
/** A fleet: what a release, an autoscaler and a health checker cost its users. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../play.ts"

const { named: scenario, play } = playing("fleet")
withoutStacks()

const errors = (result: ReturnType<typeof play>) => figure(result, "errors")

describe("a release", () => {
  it("takes the only server away for as long as it takes to start, unless another one is there first", () => {
    const restart = play("restart")
    expect(violated(restart)).toEqual(scenario("restart").about)
    // 28 seconds at 50 requests a second, and what was on its way.
    expect(errors(restart)).toBeGreaterThanOrEqual(1400)
    expect(errors(restart)).toBeLessThan(1450)
    expect(errors(play("restart", { design: { surge: "one-extra" } }))).toBe(0)
  })

  it("leaves the work of two servers to one that is too small for it, and that of three to two that are not", () => {
    const result = play("no-headroom")
    expect(violated(result)).toEqual(scenario("no-headroom").about)
    // Twice 28 seconds in which 20 of 120 requests a second are too many, and queues of a second that fill first.
    expect(errors(result)).toBeGreaterThan(900)
    expect(errors(result)).toBeLessThan(1000)
    expect(errors(play("no-headroom", { size: { machines: 4 } }))).toBe(0)
    expect(errors(play("no-headroom", { design: { surge: "one-extra" } }))).toBe(0)
  })

  it("that is bad fails half of all requests in the end, or some hundred of them at the canary", () => {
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
  ])("that needs one more server starts, with %s, %i", (autoscale, started) => {
    expect(figure(play("autoscaler-overshoot", { design: { autoscale } }), "started for the load")).toBe(started)
  })

  it("that goes by what waits has 10,000 images done when ten servers are done with a fifth of them", () => {
    const quarter = 15 * 60_000_000
    const few = play("backlog", { until: quarter })
    expect(violated(few)).toEqual(scenario("backlog").about)
    expect(figure(few, "images that wait")).toBeGreaterThan(7500)
    // Sixty servers need 667 seconds, and half a minute to start.
    const result = play("backlog", { design: { measure: "backlog" }, until: quarter })
    expect(figure(result, "last image converted")).toBeGreaterThan(677)
    expect(figure(result, "last image converted")).toBeLessThan(720)
  })
})

describe("a health checker", () => {
  const outage = (heal: string) => play("self-healing-outage", { design: { heal } })
  const replaced = (result: ReturnType<typeof play>) => figure(result, "replaced for their health")

  it("replaces all twenty servers because their database is slow, and for three minutes nobody is served", () => {
    const result = outage("unlimited")
    expect(violated(result)).toEqual(expect.arrayContaining([...scenario("self-healing-outage").about]))
    expect(replaced(result)).toBe(20)
    expect(errors(result)).toBeGreaterThan(180 * 1600)
  })

  it("keeps fifteen of them with a disruption budget", () => {
    const result = outage("disruption-budget")
    expect(replaced(result)).toBe(5)
    expect(errors(result)).toBeLessThan(20_000)
  })
})
