// @module-tag slow
/** What can be counted is the same on every machine: a system that needs more than it may has become slower. */
import { describe, expect, it } from "vitest"
import { scenarios } from "#scenarios"
import { countsOf, countBudgets } from "../../src/dev/bench/counts.ts"
import { isLong, isThorough } from "../thorough.ts"

const storms = scenarios.filter(({ name }) => name.endsWith("/storm"))

describe("a storm", () => {
  it("of each system has a budget", () => {
    expect(Object.keys(countBudgets).sort()).toEqual(storms.map(({ name }) => name.split("/")[0]).sort())
  })

  it.each(storms.filter(({ name }) => isThorough || !isLong(name)))(
    "$name takes no more operations, fibers, contexts and events than it may, and not far fewer",
    (storm) => {
      const [operations = 0, fibers = 0, contexts = 0, events = 0] = countBudgets[storm.name.split("/")[0] ?? ""] ?? []
      const counts = countsOf(storm)
      expect(counts.operations).toBeLessThanOrEqual(operations)
      expect(counts.fibers).toBeLessThanOrEqual(fibers)
      expect(counts.contexts).toBeLessThanOrEqual(contexts)
      expect(counts.events).toBeLessThanOrEqual(events)
      // A budget that nobody can miss is none.
      expect(counts.operations).toBeGreaterThan(operations / 2)
    },
  )
})
