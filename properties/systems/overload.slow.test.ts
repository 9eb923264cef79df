/**
 * An overload ends with its cause. A queue that serves requests whose callers have timed out would keep it going (a metastable
 * failure). A search cannot show this, because a generated run has few calls, and its load soon ends.
 */
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { expect, it } from "vitest"
import { calls, returns } from "#simulator/kit"
import { collect, defineScenario, every, run, type Scenario } from "#simulator/run"
import { preferenceLists } from "../../src/systems/dynamo/algorithm/dynamo.ts"
import { Calls as DynamoCalls } from "../../src/systems/dynamo/algorithm/messages.ts"
import { dynamo } from "../../src/systems/dynamo/index.ts"
import { Calls as ProjectionCalls } from "../../src/systems/projection/algorithm/messages.ts"
import { projection } from "../../src/systems/projection/index.ts"
import { Store } from "../../src/systems/ring/calls.ts"
import { ring } from "../../src/systems/ring/index.ts"
import { withoutStacks } from "./play.ts"

withoutStacks()

const clients = [1, 2, 3, 4]

/** The distinct outcomes of the calls that begin after a time in ms. */
const outcomesAfter = <R extends Rpc.Any>(since: number, scenario: Scenario, group: RpcGroup.RpcGroup<R>) => {
  const result = run(scenario, scenario.script(1), { digest: false, metrics: false })
  const isLate = calls(group).map(({ id }, { time }) => (time > since ? id : undefined))
  const late = new Set(collect(isLate, result))
  const outcomes = returns(group).map(({ id, outcome }) => (late.has(id) ? outcome._tag : undefined))
  return [...new Set(collect(outcomes, result))]
}

it.for(["crash:s1@1s+2s", "pause:s1@1s+2s", "slow-cpu:s1=20x@1s+2s"])(
  "a shard at 50 percent of its capacity serves every read again soon after %s",
  (faults) => {
    const crowd = { at: 0, client: 1, call: { _tag: "crowd", people: 600, hot: 1, millis: 10_000 } }
    const reads = every(500, 4, (at, key) => ({ at, client: 2, call: { _tag: "get", key: 1 + key } }), 6000)
    const scenario = defineScenario({
      system: ring,
      parameters: { shards: 1, spare: 0, clients: 2, keys: 1000, effort: 8000 },
      script: { calls: [crowd, reads], faults, calmAt: 10_000, until: 15_000 },
    })
    expect(outcomesAfter(3000, scenario, Store)).toEqual(["ok"])
  },
)

it.for(["slow-cpu:store=50x@0+10s", "pause:store@100+10s"])(
  "the event store serves every command after %s",
  (faults) => {
    const add = (client: number) => (at: number) => ({ at, client, call: { _tag: "add", payment: client, euros: 5 } })
    const commands = clients.map((client) => every(2600, 6, add(client), 600 * client))
    const scenario = defineScenario({
      system: projection,
      parameters: { clients: clients.length, query: 100 },
      script: { calls: commands, faults, calmAt: 16_000, until: 60_000 },
    })
    expect(outcomesAfter(10_500, scenario, ProjectionCalls)).toEqual(["ok"])
  },
)

it("a node of dynamo counts towards quorums again as soon as its disk has stopped stalling", () => {
  const put = (client: number) => (at: number) => ({ at, client, call: { _tag: "put", key: "x" } })
  const [, second, third] = preferenceLists(["n1", "n2", "n3"])("x")
  const puts = clients.map((client) => every(20, 300, put(client), 100 + client))
  const scenario = defineScenario({
    system: dynamo,
    parameters: { clients: clients.length, nodes: 3 },
    // Once the third owner is down, every write needs the second.
    script: { calls: puts, faults: `stall:${second}@500+4s,crash:${third}@5s+2s`, calmAt: 7000, until: 20_000 },
  })
  expect(outcomesAfter(5100, scenario, DynamoCalls)).toEqual(["ok"])
})
