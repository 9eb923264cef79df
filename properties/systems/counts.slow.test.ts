/** Performance budgets on counts, which are the same on every machine. A system that exceeds one has become slower. */
import { describe, expect, it } from "vitest"
import { scenarios } from "#systems"
import { isLong, isThorough } from "../support/thorough/scale.ts"
import { countBudgets, countsOf, generatorBudgets } from "./counts.ts"

const storms = scenarios.filter(({ name }) => name.endsWith("/storm"))

describe("the storm scenario", () => {
  it("of each system has a budget", () => {
    expect(Object.keys(countBudgets).sort()).toEqual(storms.map(({ name }) => name.split("/")[0]).sort())
  })

  it.each(storms.filter(({ name }) => isThorough || !isLong(name)))(
    "$name stays within its budget of operations, fibers, contexts and events, and uses over half of it",
    (storm) => {
      const [system = ""] = storm.name.split("/")
      const [operations = 0, fibers = 0, contexts = 0, events = 0] = countBudgets[system] ?? []
      const counts = countsOf(storm)
      expect(counts.operations).toBeLessThanOrEqual(operations)
      expect(counts.fibers).toBeLessThanOrEqual(fibers)
      expect(counts.contexts).toBeLessThanOrEqual(contexts)
      expect(counts.events).toBeLessThanOrEqual(events)
      expect(counts.generatorFunctions).toBeLessThanOrEqual(generatorBudgets[system] ?? Number.POSITIVE_INFINITY)
      // A budget that is far too generous would catch no regression.
      expect(counts.operations).toBeGreaterThan(operations / 2)
    },
  )
})
