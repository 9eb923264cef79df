/** A saga outlasts an outage of the services, even one that is longer than the deadline of its requests. */
import { expect, it } from "vitest"
import { defineScenario, run } from "#simulator/run"
import { checkout } from "#systems/patterns/checkout"
import { figure, violated, withoutStacks } from "../../play.ts"

withoutStacks()

it("an order is shipped after the services were down for 61 minutes", () => {
  const outage = 61 * 60_000
  const scenario = defineScenario({
    system: checkout,
    name: "checkout/outage",
    parameters: { workers: 1 },
    script: {
      calls: [{ at: 500, client: 1, call: { _tag: "order", declines: "" } }],
      faults: `crash:db@100+${outage}`,
      calmAt: outage + 100,
      until: outage + 30_000,
    },
  })
  const result = run(scenario, scenario.script(1), { keep: "nothing", digest: false })
  expect(violated(result)).toEqual([])
  expect(figure(result, "shipped")).toBe(1)
})
