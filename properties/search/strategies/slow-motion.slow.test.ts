/** A default search runs at the speed of a system's timers, and crashes a node in the middle of an update. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkRange, runOfBatch } from "#search"
import { faultLimitsOf, type Scenario, scenarioOf, withFaultLimits } from "#simulator/run"
import { scenarios } from "#systems"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { findingWithin } from "../../support/known-violation.ts"
import { chain } from "../../tools/flaws/chain.ts"
import { chord, chordWith } from "../../tools/flaws/chord.ts"
import { zab } from "../../tools/flaws/zab.ts"
import { leases } from "./outage.fixtures.ts"

const isSlowed = (scenario: Scenario) => scheduleOf(scenario).some((strategy) => strategy.startsWith("slow "))

describe("slow motion", () => {
  it("takes no runs from the storm of a built-in system", () => {
    const storms = scenarios.filter(({ name }) => name.endsWith("/storm"))
    expect(storms.filter(isSlowed).map(({ name }) => name)).toEqual([])
  })

  it("applies if the rounds of a system take seconds, and not if they take less than one", () => {
    const periods = fc.oneof(fc.integer({ min: 100, max: 600 }), fc.integer({ min: 2000, max: 60_000 }))
    const property = fc.property(periods, (period) => isSlowed(scenarioOf(chordWith(period))) === period >= 2000)
    return fc.assert(property, { seed: 1, numRuns: 20 })
  })

  it("applies if one timer outlasts the fault phase", () => expect(isSlowed(scenarioOf(leases(10, false)))).toBe(true))

  it("keeps to the duration that the user has chosen", () => {
    const scenario = withFaultLimits(scenarioOf(chord), faultLimitsOf({ duration: { max: 3000 } }, "test"))
    const runs = Array.from({ length: 30 }, (_, nth) => runOfBatch(scenario, { seed: 1 }, nth + 1))
    const slowed = runs.filter(({ how }) => how.endsWith("in slow motion")).flatMap(({ input }) => input.faults)
    expect(Math.max(...slowed.map((fault) => fault.for ?? 0))).toBe(3_000_000)
  })
})

it.each([
  ["keeps-dead-predecessor", chord, 21],
  ["promotes-joiner", chain, 222],
  ["epoch-first", zab, 49],
] as const)("a default search finds the bug %s, and accuses no correct design", (bug, system, knownRun) => {
  const scenario = scenarioOf(system)
  expect(findingWithin(scenario, { seed: 1, design: { bug } }, { numRuns: 1000, knownRun })?._tag).toBe("violation")
  expect(checkRange(scenario, { seed: 1 }, 0, 60).findings).toEqual([])
})

it("a search with a duration still loses nodes for good", () => {
  const scenario = withFaultLimits(scenarioOf(chordWith(300)), faultLimitsOf({ duration: { max: 3000 } }, "test"))
  const batch = { seed: 1, design: { bug: "keeps-dead-predecessor" } }
  expect(findingWithin(scenario, batch, { numRuns: 60, knownRun: 1 })?._tag).toBe("violation")
})
