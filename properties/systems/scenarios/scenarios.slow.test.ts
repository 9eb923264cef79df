/** The slow counterpart of scenarios.test.ts. */
import { describe, expect, it } from "vitest"
import { drawValues, run } from "#simulator/run"
import { scenarios } from "#systems"
import { runs } from "../../support/thorough/scale.ts"
import { metricOf, runWith } from "./scenarios.fixtures.ts"

describe("random runs", () => {
  // Each system's own tests cover its storm scenario, with far more runs.
  const correct = scenarios.filter(({ name, expects }) => expects === "holds" && !name.endsWith("/storm"))
  it.each(correct.map((scenario) => [scenario.name, scenario] as const))("of %s violate nothing", (_, scenario) => {
    for (const input of drawValues(scenario.inputs, { seed: 2, numRuns: runs(3) })) {
      expect(run(scenario, input, { keep: "nothing", digest: false }).verdict).not.toBe("violated")
    }
  })
})

describe("backlog", () => {
  it("grows by the difference between the write rate and the apply rate, if that is positive", () => {
    const [millisPerWrite, writes] = [20, 200]
    for (const apply of [5, 10, 30, 40, 80]) {
      const backlog = metricOf(runWith("backlog", { size: { apply } }), "longest backlog")
      const grown = writes * Math.max(0, 1 - millisPerWrite / apply)
      expect(Math.abs(backlog - grown), `${apply} ms`).toBeLessThan(8)
    }
  })
})
