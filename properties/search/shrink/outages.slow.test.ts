/** The passes that turn many faults, or a large one, into the fault that a person would name. They run on the cluster's 24 servers. */
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { type Input, parseFaults, run, type Scenario, targetsOf } from "#simulator/run"
import { scenarios } from "#systems"
import { mergeIntoOutages, narrowGroups } from "../../../src/search/shrink/faults.ts"
import { ShrinkState } from "../../../src/search/shrink/shrink-state.ts"
import { runs } from "../../support/thorough/scale.ts"

const scenario = scenarios.find(({ name }) => name === "cluster/first-minute") as Scenario
const { faultLimits: _, ...anyFaults } = scenario
const script = scenario.script(1)
const targets = targetsOf(scenario, script)
const invariant = "confirmed-orders-survive"
/** us-east has the primary of s1, which alone has a confirmed order at 1.5 s. */
const usEast = run(scenario, script).world.nodes.flatMap(({ id, region, client }) =>
  region === "us-east" && !client ? [id] : [],
)
const others = (nodes: readonly string[]) => targets.nodes.filter((node) => !nodes.includes(node))

const stateOf = (faults: readonly string[]): ShrinkState => {
  const text = faults.map((fault) => `${fault}@1500+4s`).join()
  const input: Input = { ...script, faults: Result.getOrThrow(parseFaults(text)) }
  return new ShrinkState(anyFaults, input, invariant, { maxCandidates: 100, onTry: () => {} })
}

it.each([
  ["the crashes of a whole region", usEast.map((node) => `crash:${node}`), { kind: "power", target: "us-east" }],
  ["the isolations of a whole region", usEast.map((node) => `isolate:${node}`), { kind: "sever", target: "us-east" }],
  [
    "the cuts of all links of one node",
    others(["s1a"]).flatMap((node) => [`cut:s1a->${node}`, `cut:${node}->s1a`]),
    { kind: "isolate", target: "s1a" },
  ],
])("turns %s into one fault", (_, faults, outage) => {
  const state = stateOf(faults)
  mergeIntoOutages(state)
  expect(state.smallest.faults).toMatchObject([{ ...outage, at: 1_500_000, for: 4_000_000 }])
})

it("narrows a partition of all servers to the replicas of one shard, in fewer runs than there are servers", () =>
  fc.assert(
    fc.property(fc.shuffledSubarray(others(["s1a", "s1b", "s1c"]), { maxLength: 3 }), (companions) => {
      const side = [...companions, "s1a"]
      const state = stateOf([`partition:${side.join("+")}|${others(side).join("+")}`])
      narrowGroups(state)
      expect(state.smallest.faults).toMatchObject([{ target: "s1a|s1b+s1c" }])
      expect(state.tried).toBeLessThan(targets.nodes.length)
    }),
    { numRuns: runs(2) },
  ))

it("stops a phase once its candidates have simulated the given number of events", () => {
  const state = stateOf([`partition:s1a|${others(["s1a"]).join("+")}`])
  state.within(1, () => narrowGroups(state))
  expect(state.tried).toBe(1)
  expect(state.hasBudget).toBe(true)
})
