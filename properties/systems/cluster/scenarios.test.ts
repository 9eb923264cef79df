/** The cluster beyond its scripts: its seams, long runs, and faults that no scenario has. */
import { globSync, readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { inputOfRun } from "#search"
import { facts, successes } from "#simulator/kit"
import { collect, defineScenario, run } from "#simulator/run"
import { cluster } from "#systems/cluster"
import { GeoDns } from "#systems/geodns"
import { BrokerApi, Queue } from "#systems/queue"
import { Ring } from "#systems/ring"
import { Calls, GatewayRpcs } from "../../../src/systems/cluster/algorithm/messages.ts"
import * as projection from "../../../src/systems/projection/algorithm/messages.ts"
import { CoordinatorRpcs } from "../../../src/systems/ring/algorithm/messages.ts"
import { faults, playing, violated } from "../play.ts"

const { named } = playing("cluster")
const repeated = (tags: readonly string[]) => tags.filter((tag, nth) => tags.indexOf(tag) < nth)

describe("the seams", () => {
  it("no two requests in the cluster have the same tag", () => {
    const { Store, Feed, Views, Copies } = projection
    const groups = [
      Calls,
      GatewayRpcs,
      GeoDns.NameServerRpcs,
      GeoDns.PageRpcs,
      Ring.ShardRpcs,
      CoordinatorRpcs,
      BrokerApi,
      Queue.DatabaseApi,
      Store,
      Feed,
      Views,
      Copies,
    ]
    expect(repeated(groups.flatMap((group) => [...group.requests.keys()]))).toEqual([])
  })

  it("no two facts of the five systems have the same tag", () => {
    const cwd = new URL("../../../src/systems/", import.meta.url)
    const files = globSync(
      "{{geodns,ring,replication,projection}/algorithm/facts,{queue,cluster}/algorithm/messages}.ts",
      { cwd },
    )
    const tags = files.flatMap(
      (file) => readFileSync(new URL(file, cwd), "utf8").match(/(?<=TaggedStruct\(")\w+/g) ?? [],
    )
    expect(files).toHaveLength(6)
    expect(repeated(tags)).toEqual([])
  })

  it("a random run can lose any one region for good, and never more", () => {
    const gone = Array.from({ length: 60 }, (_, nth) => {
      const { core } = inputOfRun(named("storm"), 1, nth + 1)
      const nodes = cluster.nodes({}).filter(({ id }) => !core.includes(id))
      return `${nodes.length} ${[...new Set(nodes.map(({ region }) => region))]}`
    })
    expect(new Set(gone)).toEqual(new Set(["0 ", "8 us-east", "8 us-west", "8 eu-west"]))
  })
})

it("orders that a full queue has rejected reach the views, also if their shard restarts meanwhile", () => {
  const scenario = named("bounded-queue")
  const result = run(scenario, { ...scenario.script(1), faults: faults("crash:p3@500+6s,bounce:s1a@5s,bounce:s2b@5s") })
  expect(collect(facts(Queue.Rejected), result)).not.toEqual([])
  expect(violated(result)).toEqual([])
})

it("an order that was stored without a confirmation does not stand in for a confirmed one on the page", () => {
  const call = (at: number, _tag: string) => ({ at, client: 1, call: { _tag } })
  const calls = [call(500, "order"), call(5000, "order"), call(5001, "look")]
  const script = { calls, faults: "cut:g1->c1@400+4s,pause:b1@4990+200", calmAt: 6000, until: 20_000 }
  const scenario = defineScenario({ system: cluster, script })
  const [order, page] = collect(successes(Calls), run(scenario, scenario.script(1)))
  expect([order?.id, page?.response]).toMatchObject(["o2", { orders: ["o1", "o2"] }])
})
