/** The list system: the events that the article's flush loses depend on how long a flush takes. */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import type { Input } from "#simulator/run"
import { list } from "#systems/patterns/list"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { named: scenario, play } = playing("list")
withoutStacks()

/** Evenly spaced pushes of `count` events each; times in milliseconds. */
const pushes = (count: number, millis: number, times: number, from = 0): Input["operations"] =>
  Array.from({ length: times }, (_, nth) => ({
    id: `e${from}.${nth}`,
    client: "c1",
    at: (from + nth * millis) * 1000,
    call: { _tag: "push", count },
  }))

describe("a flush with LRANGE and LTRIM", () => {
  const flush = 5000
  const flushes = 4
  const times = 1025
  const flushed = (size: Input["size"]) => {
    const until = times * 20_000
    // The event rate (10,000 per second in article 001) and the batch size are scaled down to 10 %.
    return play("trim-race", {
      operations: pushes(20, 20, times),
      size: { batch: 100, flush, ...size },
      calmAt: until,
      until,
    })
  }
  const usual = flushed({ insert: 50 })

  it("violates its target invariants, and none with the correct design", { tags: "slow" }, () => {
    // `the-list-drains` is violated too, because the flawed flush stores events more slowly than clients push them.
    expect(violated(play("trim-race"))).toEqual([...scenario("trim-race").about, "the-list-drains"])
    expect(violated(play("trim-race", { design: { flush: "processing-list" } }))).toEqual([])
  })

  it("loses the events pushed during a flush: 50 ms worth each time, and more if the insert is slower", {
    tags: "slow",
  }, () => {
    const slow = flushed({ insert: 80 })
    const lost = figure(usual, "lost") / flushes
    expect(lost).toBeGreaterThan(50)
    expect(lost).toBeLessThan(70)
    expect(figure(slow, "lost") / flushes - lost).toBeGreaterThan(20)
    expect(figure(flushed({ insert: 200 }), "lost")).toBe(flushes * 100)
  })

  it("stores 101 events per flush while 5,000 arrive", { tags: "slow" }, () => {
    expect(figure(usual, "pushed")).toBeGreaterThan(0.97 * times * 20)
    expect(figure(usual, "stored")).toBe(flushes * 101)
    expect(figure(flushed({ insert: 50, flush: 2500 }), "stored")).toBe(2 * flushes * 101)
  })

  it("stores retained events twice once the list drains", { tags: "slow" }, () => {
    const operations = [...pushes(150, 1, 1, 100), ...pushes(1, 10, 1000, 500)]
    const burst = play("trim-race", { operations, size: { batch: 100 }, calmAt: 40_000_000, until: 40_000_000 })
    expect(figure(burst, "stored again")).toBeGreaterThan(0)
    expect(figure(burst, "lost")).toBeGreaterThan(0)
  })

  it("stores duplicates at once with two jobs, or if a flush outlasts the interval", () => {
    const again = (size: Input["size"]) => {
      const core = list.nodes({ ...scenario("trim-race").parts[""]?.parameters, ...size }).map(({ id }) => id)
      return figure(play("trim-race", { operations: pushes(8, 1, 1, 100), size, core }), "stored again")
    }
    expect(again({})).toBe(0)
    expect(again({ flushers: 2 })).toBe(8)
    expect(again({ flush: 1000, insert: 1500 })).toBe(8)
  })

  it("keeps up and loses nothing with a processing list", () => {
    const result = play("trim-race", { design: { flush: "processing-list" }, calmAt: 40_000_000, until: 40_000_000 })
    expect(figure(result, "lost") + figure(result, "stored again")).toBe(0)
    expect(figure(result, "stored")).toBe(figure(result, "pushed"))
  })

  it("shrinks to at most 5 steps", () => {
    const { violation } = shake(scenario("trim-race"), { seed: 1, numRuns: 10 })
    const { operations, faults } = violation?.result.input ?? { operations: [], faults: [] }
    expect(operations.length + faults.length).toBeLessThanOrEqual(5)
    expect(operations.length).toBeGreaterThan(0)
  })
})
