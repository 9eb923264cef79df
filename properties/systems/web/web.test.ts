/** A busy site: what each scenario shows. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../play.ts"

const { play } = playing("web")
withoutStacks()

describe("a slow query", () => {
  it("keeps a page waiting that needs no database, unless nobody waits long for a connection", { tags: "slow" }, () => {
    const slow = play("slow-query")
    expect(violated(slow)).toEqual(expect.arrayContaining(["static-pages-stay-fast", "checkouts-meet-their-deadline"]))
    expect(figure(slow, "a page waited for")).toBeGreaterThan(15_000)
    const bounded = play("slow-query", { design: { pool: "bounded" } })
    expect(violated(bounded)).toEqual([])
    expect(figure(bounded, "a page waited for")).toBeLessThan(1)
  })
})

describe("a connection for everybody", () => {
  it("never catches up with a second that was lost, and twenty do at once", () => {
    expect(violated(play("too-many-connections"))).toEqual([
      "connections-stay-within-the-pool",
      "recovers-after-faults",
    ])
    const bounded = play("too-many-connections", { design: { pool: "bounded" } })
    expect(violated(bounded)).toEqual([])
    expect(figure(bounded, "late until")).toBeLessThan(8)
  })
})

describe("a connection that is kept", () => {
  it("is missing for good, unless it is returned also when a query fails", () => {
    expect(violated(play("leaked-connections"))).toEqual(["connections-are-returned"])
    expect(violated(play("leaked-connections", { design: { pool: "bounded" } }))).toEqual([])
  })
})

describe("retries", () => {
  /** The faults end after 20 s. */
  const afterwards = (design: Readonly<Record<string, string>>) =>
    figure(play("retry-storm", { design }), "late until") - 20

  it("keep a site down that is healthy again", { tags: "slow" }, () => {
    const storm = play("retry-storm")
    expect(violated(storm)).toContain("recovers-after-faults")
    // 1,120 requests a second, each tried four times.
    expect(figure(storm, "most attempts")).toBe(4480)
    expect(afterwards({ retry: "backoff" })).toBeGreaterThan(35)
  })

  it.each([{ retry: "budget" }, { retry: "circuit-breaker" }, { overload: "shed" }])(
    "are over within two seconds with %j",
    (design) => {
      expect(afterwards(design)).toBeLessThan(2)
    },
  )
})

describe("a heavy report", () => {
  it("sends every customer away until it is done, unless it has workers of its own", () => {
    const shared = play("heavy-report")
    expect(violated(shared)).toContain("customers-never-wait-for-reports")
    // Two a second for ten seconds.
    expect(figure(shared, "refused")).toBe(19)
    expect(figure(play("heavy-report", { design: { reports: "bulkhead" } }), "refused")).toBe(0)
  })
})
