/** The slow counterpart of shared-objects.test.ts. */
import { describe, expect, it } from "vitest"
import { defaultStormOptions, drawValues, run, storm } from "#simulator/run"
import { scenarios } from "#systems"
import { withoutStackTraces } from "./test-world.ts"

const storms = scenarios.filter(({ name }) => name.endsWith("/storm"))
const each = Math.ceil(30 / storms.length)
/** Extreme parameters would extend the recovery phase by minutes. */
const short = { ...defaultStormOptions, millis: 1600, operations: 40, faults: 8, parameters: [] }

describe("check mode", () => {
  it.each(storms)("changes nothing in $name: no two nodes share an object", (scenario) => {
    for (const input of drawValues(storm(scenario, short), { seed: 30, numRuns: each })) {
      const digest = (check: boolean) =>
        withoutStackTraces(() => run(scenario, input, { keep: "nothing", check }).digest)
      expect(digest(true)).toBe(digest(false))
    }
  })
})
