/** The list: what the article's way to flush it loses, which follows from how long it takes. */
import { describe, expect, it } from "vitest"
import { shake } from "#explore"
import { findByName, type Input } from "#run"
import { scenarios } from "#scenarios"
import { list } from "#systems"
import { figure, playing, violated, withoutStacks } from "../play.ts"

const { named: scenario, play } = playing("list")
withoutStacks()

/** Evenly spaced pushes of so many events; times in milliseconds. */
const pushes = (count: number, millis: number, times: number, from = 0): Input["operations"] =>
  Array.from({ length: times }, (_, nth) => ({
    id: `e${from}.${nth}`,
    client: "c1",
    at: (from + nth * millis) * 1000,
    call: { _tag: "push", count },
  }))

describe("the stopgap", () => {
  const flush = 5000
  const flushes = 4
  const times = 1025
  const flushed = (size: Input["size"]) => {
    const until = times * 20_000
    // A tenth of the article's ten thousand a second, and a tenth of its range.
    return play("trim-race", {
      operations: pushes(20, 20, times),
      size: { batch: 100, flush, ...size },
      calmAt: until,
      until,
    })
  }
  const usual = flushed({ insert: 50 })

  it("breaks what it is about, and nothing under the sound design", () => {
    // It also stores events more slowly than clients push them.
    expect(violated(play("trim-race"))).toEqual([...scenario("trim-race").about, "the-list-drains"])
    expect(violated(play("trim-race", { design: { flush: "processing-list" } }))).toEqual([])
  })

  it("loses what is pushed while it stores: a twentieth of a second's worth at each flush, and more if storing takes longer", {
    tags: "slow",
  }, () => {
    const slow = flushed({ insert: 80 })
    const lost = figure(usual, "lost") / flushes
    expect(lost).toBeGreaterThan(50)
    expect(lost).toBeLessThan(70)
    expect(figure(slow, "lost") / flushes - lost).toBeGreaterThan(20)
    expect(figure(flushed({ insert: 200 }), "lost")).toBe(flushes * 100)
  })

  it("stores 101 events a flush where 5,000 come", { tags: "slow" }, () => {
    expect(figure(usual, "pushed")).toBeGreaterThan(0.97 * times * 20)
    expect(figure(usual, "stored")).toBe(flushes * 101)
    expect(figure(flushed({ insert: 50, flush: 2500 }), "stored")).toBe(2 * flushes * 101)
  })

  it("stores again what it had kept, once the list drains", () => {
    const operations = [...pushes(150, 1, 1, 100), ...pushes(1, 10, 1000, 500)]
    const burst = play("trim-race", { operations, size: { batch: 100 }, calmAt: 40_000_000, until: 40_000_000 })
    expect(figure(burst, "stored again")).toBeGreaterThan(0)
    expect(figure(burst, "lost")).toBeGreaterThan(0)
  })

  it("stores again at once, where two flush or a flush takes longer than the pause between two", () => {
    const again = (size: Input["size"]) => {
      const core = list.nodes({ ...scenario("trim-race").parts[""]?.parameters, ...size }).map(({ id }) => id)
      return figure(play("trim-race", { operations: pushes(8, 1, 1, 100), size, core }), "stored again")
    }
    expect(again({})).toBe(0)
    expect(again({ flushers: 2 })).toBe(8)
    expect(again({ flush: 1000, insert: 1500 })).toBe(8)
  })

  it("keeps up and loses nothing, when each event is moved to a list of the flusher's own and removed once it is stored", () => {
    const result = play("trim-race", { design: { flush: "processing-list" }, calmAt: 40_000_000, until: 40_000_000 })
    expect(figure(result, "lost") + figure(result, "stored again")).toBe(0)
    expect(figure(result, "stored")).toBe(figure(result, "pushed"))
  })

  it("is explained in at most five steps", () => {
    const { violation } = shake(scenario("trim-race"), { seed: 1, runs: 10 })
    const { operations, faults } = violation?.result.input ?? { operations: [], faults: [] }
    expect(operations.length + faults.length).toBeLessThanOrEqual(5)
    expect(operations.length).toBeGreaterThan(0)
  })

  it("is found by the name that it had in the queue", () => {
    expect(findByName(scenarios, "queue/stopgap")).toBe(scenario("trim-race"))
  })
})
