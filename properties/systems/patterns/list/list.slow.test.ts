/** The slow counterpart of list.test.ts. */
import { describe, expect, it } from "vitest"
import type { Input } from "#simulator/run"
import { figure, violated, withoutStacks } from "../../play.ts"
import { play, pushes, scenario } from "./list.fixtures.ts"

withoutStacks()

describe("a flush with LRANGE and LTRIM", () => {
  const flush = 5000
  const flushes = 4
  const times = 1025
  const flushed = (size: Input["size"]) => {
    const until = times * 20_000
    // The event rate (10,000 per second) and the batch size are scaled down to 10 %.
    return play("trim-race", {
      operations: pushes(20, 20, times),
      size: { batch: 100, flush, ...size },
      calmAt: until,
      until,
    })
  }
  const usual = flushed({ insert: 50 })

  it("violates its target invariants, and none with the correct design", () => {
    // `the-list-drains` is violated too, because the flawed flush stores events more slowly than clients push them.
    expect(violated(play("trim-race"))).toEqual([...scenario("trim-race").about, "the-list-drains"])
    expect(violated(play("trim-race", { design: { flush: "processing-list" } }))).toEqual([])
  })

  it("loses the events pushed during a flush: 50 ms worth each time, and more if the insert is slower", () => {
    const slow = flushed({ insert: 80 })
    const lost = figure(usual, "lost") / flushes
    expect(lost).toBeGreaterThan(50)
    expect(lost).toBeLessThan(70)
    expect(figure(slow, "lost") / flushes - lost).toBeGreaterThan(20)
    expect(figure(flushed({ insert: 200 }), "lost")).toBe(flushes * 100)
  })

  it("stores 101 events per flush while 5,000 arrive", () => {
    expect(figure(usual, "pushed")).toBeGreaterThan(0.97 * times * 20)
    expect(figure(usual, "stored")).toBe(flushes * 101)
    expect(figure(flushed({ insert: 50, flush: 2500 }), "stored")).toBe(2 * flushes * 101)
  })

  it("stores retained events twice once the list drains", () => {
    const operations = [...pushes(150, 1, 1, 100), ...pushes(1, 10, 1000, 500)]
    const burst = play("trim-race", { operations, size: { batch: 100 }, calmAt: 40_000_000, until: 40_000_000 })
    expect(figure(burst, "stored again")).toBeGreaterThan(0)
    expect(figure(burst, "lost")).toBeGreaterThan(0)
  })
})
