/** The web scenarios: each shows the overload behavior that it claims. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("web")
withoutStacks()

describe("one connection per request", () => {
  it("never recovers from a 1 s pause, while a pool of 20 recovers at once", () => {
    expect(violated(play("too-many-connections"))).toEqual([
      "connections-stay-within-the-pool",
      "recovers-after-faults",
    ])
    const bounded = play("too-many-connections", { design: { pool: "bounded" } })
    expect(violated(bounded)).toEqual([])
    expect(figure(bounded, "late until")).toBeLessThan(8)
  })
})

describe("a leaked connection", () => {
  it("is lost permanently, unless failed queries also return their connection", () => {
    expect(violated(play("leaked-connections"))).toEqual(["connections-are-returned"])
    expect(violated(play("leaked-connections", { design: { pool: "bounded" } }))).toEqual([])
  })
})

describe("retries", () => {
  /** The time from the end of the faults (at 20 s) until requests succeed in time again, in seconds. */
  const recoverySeconds = (design: Readonly<Record<string, string>>) =>
    figure(play("retry-storm", { design }), "late until") - 20

  it.each([{ retry: "budget" }, { retry: "circuit-breaker" }, { overload: "shed" }])(
    "subside within 2 s with %j",
    (design) => {
      expect(recoverySeconds(design)).toBeLessThan(2)
    },
  )
})

describe("a heavy report", () => {
  it("causes all customers to be rejected until it is done, unless it has its own workers", () => {
    const shared = play("heavy-report")
    expect(violated(shared)).toContain("customers-never-wait-for-reports")
    // 2 requests per second for 10 s.
    expect(figure(shared, "refused")).toBe(19)
    expect(figure(play("heavy-report", { design: { reports: "bulkhead" } }), "refused")).toBe(0)
  })
})
