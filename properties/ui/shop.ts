/** A test scenario with three independent parts: a replicated log, a sharded store and a queue. */
import { type Input, inPart, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario

const within = (as: string, { operations, core }: Input): Pick<Input, "operations" | "core"> => ({
  operations: operations.map((each) => ({ ...each, id: `${as}-${each.id}`, client: inPart(as, each.client) })),
  core: core.map((id) => inPart(as, id)),
})

/** Combines single-part scenarios into one scenario, without their scripted faults. */
const together = (name: string, parts: Readonly<Record<string, Scenario>>): Scenario => {
  const all = Object.entries(parts)
  const [[, first]] = all as [[string, Scenario]]
  return {
    ...first,
    name,
    summary: "several systems in one world",
    parts: Object.fromEntries(all.flatMap(([as, { parts }]) => (parts[""] === undefined ? [] : [[as, parts[""]]]))),
    about: all.flatMap(([as, { about }]) => about.map((each) => inPart(as, each))),
    script: (seed, heldUntil) => {
      const scripts = all.map(([as, each]) => [as, each.script(seed, heldUntil)] as const)
      const renamed = scripts.map(([as, script]) => within(as, script))
      return {
        ...first.script(seed, heldUntil),
        scenario: name,
        operations: renamed.flatMap(({ operations }) => operations),
        core: renamed.flatMap(({ core }) => core),
        faults: [],
        until: Math.max(...scripts.map(([, { until }]) => until)),
      }
    },
  }
}

export const shop = together("shop/small", {
  accounts: scenario("replication/lost-write"),
  orders: scenario("ring/join-under-load"),
  jobs: scenario("queue/competing-consumers"),
})
