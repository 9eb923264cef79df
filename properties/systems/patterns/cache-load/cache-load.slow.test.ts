/** The slow counterpart of cache-load.test.ts. */
import { describe, expect, it } from "vitest"
import { faults, figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("cache-load")
withoutStacks()

describe("a cache that restarts empty", () => {
  it("takes the site down permanently if late results are discarded", () => {
    const down = play("cold-restart")
    expect(violated(down)).toContain("recovers-after-faults")
    expect(figure(down, "hits before 10 s")).toBe(87)
    expect(figure(down, "hits until 12 s")).toBeLessThan(40)
    expect(figure(down, "hits from 75 s on")).toBe(0)
  })
})

it("a cache that restores a snapshot measures its age by the wall clock, which a reboot does not reset", () => {
  const anHourLater = faults("skew:cache1=+3600s@9999+5s,bounce:cache1@10s")
  const result = play("cold-restart", { design: { restart: "warm" }, faults: anHourLater, calmAt: 16_000_000 })
  expect(figure(result, "hits until 12 s")).toBeLessThan(50)
})

describe("the loss of 1 of 10 caches", () => {
  it("loses 10 % of the entries, or most of them with modulo hashing", () => {
    const [modulo, rendezvous] = [play("lost-node"), play("lost-node", { design: { placement: "rendezvous" } })]
    expect(violated(modulo)).toEqual(["other-caches-keep-their-keys"])
    expect(figure(modulo, "hits until 12 s")).toBeLessThan(45)
    expect(violated(rendezvous)).toEqual([])
    expect(figure(rendezvous, "hits until 12 s")).toBeGreaterThan(80)
  })
})

describe("a stampede on one key", () => {
  it("costs one query with single flight, and one per request without it", () => {
    expect(figure(play("stampede"), "most queries at once")).toBeLessThan(20)
    expect(figure(play("stampede", { design: { miss: "each" } }), "most queries at once")).toBe(50)
  })
})
