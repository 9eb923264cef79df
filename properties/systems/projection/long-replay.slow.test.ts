/** `views-are-recent` allows a projection the time that its backlog takes, also if an event needs no CPU time. */
import { Events } from "snowglobe"
import { expect, it } from "vitest"
import { defineScenario, every, run } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { Calls } from "../../../src/systems/projection/algorithm/messages.ts"
import { projection } from "../../../src/systems/projection/index.ts"
import { violated } from "../play.ts"
import { writesDuringLongRebuild } from "./mutant-scripts.ts"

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

it("the correct design violates nothing while its log grows beyond what a rebuild can replay in time", () => {
  const scenario = scenarioNamed("projection/storm")
  const result = run(scenario, scenario.script(3, 40e6), { digest: false, metrics: false })
  const outcomes = Events.collect(Events.returns(Calls, "rebuild"), result).map(({ outcome }) => outcome._tag)
  expect(outcomes).toContain("unknown")
  expect(violated(result)).toEqual([])
})

it.for([
  { view: "keeps up", work: 200, events: 80, gap: 250, recovery: 10_000 },
  { view: "has a backlog", work: 1000, events: 30, gap: 800, recovery: 26_000 },
])(
  "a slow rebuild beside a view that $view may outlast the run, which leaves views-converge undecided",
  ({ work, events, gap, recovery }) => {
    const add = (at: number, nth: number) => ({ at, client: 1, call: { _tag: "add", payment: nth % 4, euros: 5 } })
    const rebuild = { at: events * gap + 200, client: 2, call: { _tag: "rebuild", view: 0 } }
    const calmAt = events * gap + 500
    const script = { calls: [every(gap, events, add, 100), rebuild], calmAt, until: calmAt + recovery }
    const scenario = defineScenario({ system: projection, parameters: { work }, script })
    const result = run(scenario, scenario.script(1), { digest: false, metrics: false })
    expect([result.outcome, violated(result)]).toEqual(["horizon", []])
    expect(result.invariants.find(({ name }) => name === "views-converge")?.verdict).toBe("unknown")
  },
)

it("a live view that shares its CPU with a long rebuild violates nothing", () => {
  const result = run(writesDuringLongRebuild, writesDuringLongRebuild.script(1), { digest: false, metrics: false })
  expect([result.outcome, violated(result)]).toEqual(["done", []])
})
