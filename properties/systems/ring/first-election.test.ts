/** The limits on latency apply only once the shards have had time to elect their first leaders. */
import { expect, it } from "vitest"
import { defineScenario, run } from "#simulator/run"
import { ring } from "#systems/ring"
import { violated } from "./play.ts"

/** One call to a store with 3 replicas for each shard, whose links take `millis` ms. */
const runOf = (call: { _tag: "get"; key: number } | { _tag: "scan" }, at: number, millis: number) => {
  const scenario = defineScenario({
    system: ring,
    parameters: { replicas: 3, shards: 2 },
    topology: { remote: [millis, millis + 1] },
    script: { calls: [{ at, client: 1, call }], calmAt: 2000, until: 20_000 },
  })
  return run(scenario, scenario.script(1), { keep: "nothing", digest: false, metrics: false })
}

it("a read may wait for the first election, and a later one is checked", () => {
  expect(violated(runOf({ _tag: "get", key: 0 }, 0, 35))).toEqual([])
  const { invariants } = runOf({ _tag: "get", key: 0 }, 1000, 35)
  expect(invariants.find(({ name }) => name === "keys-stay-readable")?.verdict).toBe("holds")
})

it("a scan may lack a shard that has no leader yet", () => {
  expect(violated(runOf({ _tag: "scan" }, 0, 90))).toEqual([])
})
