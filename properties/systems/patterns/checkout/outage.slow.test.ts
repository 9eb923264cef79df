/** Orders outlast an outage of the services, even one that fills the queue or exceeds the deadline of a saga's requests. */
import { expect, it } from "vitest"
import { facts } from "#simulator/kit"
import { collect, defineScenario, every, run } from "#simulator/run"
import { checkout } from "#systems/patterns/checkout"
import { Enqueued } from "#systems/queue"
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

it("a restarted relay publishes an order as soon as a full queue has room", () => {
  // The queue holds 1,000 orders, so it rejects the last one from 8.5 s on.
  const orders = every(8, 1001, (at) => ({ at, client: 1, call: { _tag: "order", declines: "charge" } }), 500)
  const scenario = defineScenario({
    system: checkout,
    parameters: { workers: 8, stock: 0 },
    script: { calls: [orders], faults: "crash:db@400+19600,bounce:shop@19s", calmAt: 20_000, until: 120_000 },
  })
  const enqueued = facts(Enqueued).map(({ id }, { time }) => ({ id, time }))
  const all = collect(enqueued, run(scenario, scenario.script(1), { digest: false }))
  expect(new Set(all.map(({ id }) => id)).size).toBe(1001)
  expect(all.at(-1)?.time).toBeGreaterThan(20_000)
  expect(all.at(-1)?.time).toBeLessThan(22_000)
})
