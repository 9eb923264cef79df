/** Caches under load: the effects of losing a cache. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("cache-load")
withoutStacks()

describe("a cache that restarts empty", () => {
  /** The time from the restart until all requests succeed again, in seconds. */
  const recoverySeconds = (design: Readonly<Record<string, string>>) =>
    figure(play("cold-restart", { design }), "late until") - 10

  it("takes the site down permanently if late results are discarded", { tags: "slow" }, () => {
    const down = play("cold-restart")
    expect(violated(down)).toContain("recovers-after-faults")
    expect(figure(down, "hits before 10 s")).toBe(87)
    expect(figure(down, "hits until 12 s")).toBeLessThan(40)
    expect(figure(down, "hits from 75 s on")).toBe(0)
  })

  it("is warm after 5 s with load shedding, and after 12 s if late results are cached", () => {
    expect(recoverySeconds({ overload: "shed" })).toBeLessThan(6)
    const late = recoverySeconds({ late: "store" })
    expect(late).toBeGreaterThan(9)
    expect(late).toBeLessThan(15)
  })

  it("causes no outage if it restores a snapshot", () => {
    const warm = play("cold-restart", { design: { restart: "warm" } })
    expect(violated(warm)).toEqual([])
    expect(figure(warm, "hits until 12 s")).toBeGreaterThan(75)
  })
})

describe("the loss of 1 of 10 caches", () => {
  it("loses 10 % of the entries, or most of them with modulo hashing", { tags: "slow" }, () => {
    const [modulo, rendezvous] = [play("lost-node"), play("lost-node", { design: { placement: "rendezvous" } })]
    expect(violated(modulo)).toEqual(["other-caches-keep-their-keys"])
    expect(figure(modulo, "hits until 12 s")).toBeLessThan(45)
    expect(violated(rendezvous)).toEqual([])
    expect(figure(rendezvous, "hits until 12 s")).toBeGreaterThan(80)
  })
})

describe("a stampede on one key", () => {
  it("costs one query with single flight, and one per request without it", { tags: "slow" }, () => {
    expect(figure(play("stampede"), "most queries at once")).toBeLessThan(20)
    expect(figure(play("stampede", { design: { miss: "each" } }), "most queries at once")).toBe(50)
  })
})
