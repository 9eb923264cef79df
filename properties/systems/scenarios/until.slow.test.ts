/** `--until` can cut a check short. That makes its invariant unknown, and never violates it. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { run, type Scenario, violatedIn } from "#simulator/run"
import { scenarios } from "#systems"
import { withUntil } from "../../../src/cli/input.ts"
import { runCliInline } from "../../cli/run-cli.ts"
import { runs } from "../../support/thorough/scale.ts"
import { withoutStacks } from "../play.ts"

withoutStacks()

const runUntil = (scenario: Scenario, micros: number) => {
  const input = Effect.runSync(withUntil(scenario.script(1), Option.some(`${micros}us`)))
  return run(scenario, input, { keep: "nothing", digest: false, metrics: false })
}

it.each(scenarios.filter(({ expects }) => expects === "holds").map((each) => [each.name, each] as const))(
  "%s is not violated at any end",
  (_, scenario) => {
    const { calmAt } = scenario.script(1)
    const property = fc.property(fc.noBias(fc.integer({ min: 1, max: calmAt + 2_000_000 })), (until) => {
      expect(violatedIn(runUntil(scenario, until))).toBeUndefined()
    })
    return fc.assert(property, { numRuns: runs(1), endOnFailure: true })
  },
)

it("a recovery that has no time is unknown", async () => {
  const { code, out } = await runCliInline("run", "geodns/region-lost", "--until", "20s")
  expect(code).toBe(2)
  expect(out.replace(/\s+/g, " ")).toMatch(/traffic-follows-the-policy.*the run ended before the invariant's deadline/)
})

it("a recovery that has had the scenario's time is still violated", () => {
  const scenario = scenarios.find(({ name }) => name === "cluster/dead-letter") as Scenario
  const { until } = scenario.script(1)
  expect([until - 1, until].map((end) => violatedIn(runUntil(scenario, end)))).toEqual([
    undefined,
    "orders-reach-every-view",
  ])
})
