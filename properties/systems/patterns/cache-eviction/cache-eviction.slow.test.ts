/** The slow counterpart of cache-eviction.test.ts. */
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { checkRange } from "#search"
import { type Input, withParameters } from "#simulator/run"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { named, play } = playing("cache-eviction")
withoutStacks()

describe("the hit rate", () => {
  const popularHitRate = (evict: string, overrides: Partial<Input> = {}) =>
    figure(play("scan-pollution", { design: { evict }, ...overrides }), "hit rate of popular keys")

  it("drops from 56 % to 48 % during a scan with LRU, and barely changes with TinyLFU", () => {
    const { operations } = play("scan-pollution").input
    const withoutScans = {
      operations: operations.filter(({ call }) => (call as { readonly _tag: string })._tag === "browse"),
    }
    const lossFromScans = (evict: string) => popularHitRate(evict, withoutScans) - popularHitRate(evict)
    expect(Math.abs(popularHitRate("lru") - 48)).toBeLessThan(2)
    expect(Math.abs(lossFromScans("lru") - 7)).toBeLessThan(2)
    expect(lossFromScans("tinylfu")).toBeLessThan(3)
    expect(violated(play("scan-pollution"))).toEqual(["scans-do-not-flush-the-cache"])
  })
})

describe("a small cache, whose hits vary by more than 10 % between calls", () => {
  const small = Result.getOrThrow(withParameters(named("storm"), { room: 100, keys: 500 }))
  const firstViolation = (evict: string) => checkRange(small, { seed: 1, design: { evict } }, 0, 100).findings[0]

  it.for(["tinylfu", "lfu"])("keeps its popular keys with %s", (evict) => {
    expect(firstViolation(evict)).toBeUndefined()
  })

  it.for(["lru", "fifo", "random"])("is flushed by a scan with %s", (evict) => {
    expect(firstViolation(evict)).toMatchObject({ invariant: "scans-do-not-flush-the-cache" })
  })
})
