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
})
