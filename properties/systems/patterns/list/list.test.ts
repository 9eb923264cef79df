/** The list system: the events that the flawed flush loses depend on how long a flush takes. */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import type { Input } from "#simulator/run"
import { list } from "#systems/patterns/list"
import { figure, withoutStacks } from "../../play.ts"
import { play, pushes, scenario } from "./list.fixtures.ts"

withoutStacks()

describe("a flush with LRANGE and LTRIM", () => {
  it("stores duplicates at once with two jobs, or if a flush outlasts the interval", () => {
    const again = (size: Input["size"]) => {
      const core = list.nodes({ ...scenario("trim-race").parameters, ...size }).map(({ id }) => id)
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
