/** Caches under load: what is seen when one is lost. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../play.ts"

const { play } = playing("cache")
withoutStacks()

describe("a cache that restarts empty", () => {
  /** How long it takes until all are answered again, in seconds after the restart. */
  const recovers = (design: Readonly<Record<string, string>>) =>
    figure(play("cold-restart", { design }), "late until") - 10

  it("takes the site down for good, if late results are thrown away", () => {
    const down = play("cold-restart")
    expect(violated(down)).toContain("recovers-after-faults")
    expect(figure(down, "hits before 10 s")).toBe(87)
    expect(figure(down, "hits until 12 s")).toBeLessThan(40)
    expect(figure(down, "hits from 75 s on")).toBe(0)
  })

  it("is warm again after five seconds with load shedding, and after twelve if late results are cached", () => {
    expect(recovers({ overload: "shed" })).toBeLessThan(6)
    const late = recovers({ late: "store" })
    expect(late).toBeGreaterThan(9)
    expect(late).toBeLessThan(15)
  })

  it("takes nothing down if it begins with what it had", () => {
    const warm = play("cold-restart", { design: { restart: "warm" } })
    expect(violated(warm)).toEqual([])
    expect(figure(warm, "hits until 12 s")).toBeGreaterThan(75)
  })
})

describe("one of ten caches that is lost", () => {
  it("takes a tenth of the entries with it, or most of them with modulo", { tags: "slow" }, () => {
    const [modulo, rendezvous] = [play("lost-node"), play("lost-node", { design: { placement: "rendezvous" } })]
    expect(violated(modulo)).toEqual(["other-caches-keep-their-keys"])
    expect(figure(modulo, "hits until 12 s")).toBeLessThan(45)
    expect(violated(rendezvous)).toEqual([])
    expect(figure(rendezvous, "hits until 12 s")).toBeGreaterThan(80)
  })
})

describe("a key that everybody asks for", () => {
  it("costs one query, or one for each request", { tags: "slow" }, () => {
    expect(figure(play("stampede"), "most queries at once")).toBeLessThan(20)
    expect(figure(play("stampede", { design: { miss: "each" } }), "most queries at once")).toBe(50)
  })
})
