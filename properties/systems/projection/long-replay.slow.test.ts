/** `views-are-recent` allows a projection the time that its backlog takes, also if an event needs no CPU time. */
import { expect, it } from "vitest"
import { defineScenario, every, run } from "#simulator/run"
import { projection } from "../../../src/systems/projection/index.ts"
import { violated } from "../play.ts"

it.for([
  { cost: "a sync for each event", events: 1000, parameters: {}, topology: {} },
  { cost: "a slow disk", events: 200, parameters: {}, topology: { sync: [15, 19] } },
  {
    cost: "a round trip for each event",
    events: 700,
    parameters: { batch: 1 },
    topology: { local: [3, 4], remote: [3, 4], sync: [0, 0] },
  },
] as const)("a replay that takes over 2 s because of $cost violates nothing", ({ events, parameters, topology }) => {
  const add = (at: number, nth: number) => ({ at, client: 1, call: { _tag: "add", payment: nth % 2, euros: 5 } })
  const end = 100 + 30 * events
  const script = {
    calls: [every(30, events, add, 100)],
    faults: `wipe:p1@${end - 1000}+50`,
    calmAt: end,
    until: end + 30_000,
  }
  const scenario = defineScenario({ system: projection, parameters, topology, script })
  expect(violated(run(scenario, scenario.script(1), { digest: false, metrics: false }))).toEqual([])
})
