/** Timeouts that are too short for the distances of a scenario. */
import * as Result from "effect/Result"
import { expect, it } from "vitest"
import { withParameters } from "#simulator/run"
import { scenarioNamed } from "#systems"

const refusalOf = (name: string, parameters: Record<string, number>) =>
  Result.getOrUndefined(Result.flip(withParameters(scenarioNamed(name), parameters)))

it.each([50, 100, 200, 355])("refuses probe=%i on the globe, and names the shortest interval", (probe) => {
  expect(refusalOf("geodns/by-hand", { probe })).toBe(
    `a probe's timeout (half of its interval) must exceed the round trip to the farthest region, but the parameters are probe=${probe}; try probe=356`,
  )
})

it("refuses such a timeout of a user too", () => {
  expect(refusalOf("geodns/by-hand", { timeout: 100 })).toMatch(/^a user's timeout .* try timeout=178$/)
})

it("accepts timeouts that suit the scenario's own distances", () => {
  expect(refusalOf("geodns/by-hand", { probe: 356 })).toBeUndefined()
  expect(refusalOf("geodns/storm", { probe: 100 })).toBeUndefined()
})
