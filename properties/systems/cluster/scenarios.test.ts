/** The cluster beyond its scripts: its seams, long runs, and faults that no scenario has. */
import { globSync, readFileSync } from "node:fs"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfRun, sweep } from "#search"
import { type Events, facts, requests, responses, successes } from "#simulator/kit"
import { collect, defineScenario, run } from "#simulator/run"
import { Calls, cluster, topology } from "#systems/cluster"
import { GeoDns } from "#systems/geodns"
import { Cqrs } from "#systems/projection"
import { BrokerApi, Queue } from "#systems/queue"
import { Ring } from "#systems/ring"
import { sourceOf } from "../../../src/lessons/explain/sources.ts"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { GatewayRpcs } from "../../../src/systems/cluster/messages.ts"
import * as projection from "../../../src/systems/projection/messages.ts"
import { CoordinatorRpcs } from "../../../src/systems/ring/messages.ts"
import { runs } from "../../support/thorough/scale.ts"
import { faults, playing, violated } from "../play.ts"

const { named, play } = playing("cluster")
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
    const files = globSync("{{geodns,ring,replication,projection}/facts,{queue,cluster}/messages}.ts", { cwd })
    const tags = files.flatMap(
      (file) => readFileSync(new URL(file, cwd), "utf8").match(/(?<=TaggedStruct\(")\w+/g) ?? [],
    )
    expect(files).toHaveLength(6)
    expect(repeated(tags)).toEqual([])
  })

  it("explain finds the code of a design in the system that it comes from", { tags: "slow" }, () => {
    const { designs } = sourceOf("cluster")
    expect(designs["ack=local"]).toMatchObject([
      { file: "../replication/variants.ts", overrides: [{ file: "../replication/raft.ts" }, {}] },
    ])
    // The log has a `read=any` too.
    expect(designs["read=any"]).toMatchObject([{ file: "../projection/variants.ts" }])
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

it("a rebuild survives a second fault, and a resharding", { tags: "slow" }, () => {
  const second = fc.constantFrom("crash:p2", "wipe:p2", "isolate:p2", "crash:s1a", "power:us-east", "sever:eu-west")
  return fc.assert(
    fc.property(fc.nat(1500), second, fc.nat(800), (start, fault, delay) => {
      const text = `wipe:p2@${2500 + start}+100,${fault}@${2610 + start + delay}+1500`
      expect(play("shard-joins", { faults: faults(text) }).verdict).toBe("holds")
    }),
    { numRuns: runs(6) },
  )
})

it("rows, requests and responses do not grow during a long run", { tags: "slow" }, () => {
  const scenario = named("view-rebuilt")
  const result = run(scenario, { ...scenario.script(1, 40_000_000), faults: faults("wipe:p1@8s+100,wipe:p1@30s+100") })
  const streams: Events<unknown>[] = [
    facts(Ring.Stored),
    facts(Cqrs.EventApplied),
    requests(GatewayRpcs),
    responses(Ring.ShardRpcs, "range"),
    successes(Calls),
  ]
  for (const stream of streams) {
    // Ids and counts get more digits.
    const sizes = collect(
      stream.map((value, { time }) => ({ time, size: JSON.stringify(value).replace(/[\d.]+/g, "0").length })),
      result,
    )
    const largest = (until: number) => Math.max(...sizes.flatMap(({ time, size }) => (time < until ? size : [])))
    expect(largest(40_000)).toBeLessThan(1.1 * largest(12_000))
  }
  expect(result.verdict).toBe("holds")
})

it("the search checks the failover bound in at least 1 of 10 runs", { tags: "slow" }, () => {
  // These runs are one cycle of the strategies. Run 0, the script, is left out.
  const { tally, findings } = sweep(named("storm"), { seed: 2 }, 1, 1 + scheduleOf(named("storm")).length)
  expect(findings).toEqual([])
  expect(tally.exercised["service-survives-a-region"]).toBeGreaterThanOrEqual(tally.runs / 10)
})

it("the backlog of a long outage delays new orders, which is no violation", { tags: "slow" }, () => {
  const scenario = named("region-lost")
  const input = {
    ...scenario.script(1, 32_000_000),
    faults: faults("crash:b1@1s+20s,crash:b2@1s+20s,power:eu-west@21s+11s"),
  }
  expect(violated(run(scenario, input, { keep: "nothing" }))).toEqual([])
})

it("an order that was stored without a confirmation does not stand in for a confirmed one on the page", () => {
  const call = (at: number, _tag: string) => ({ at, client: 1, call: { _tag } })
  const calls = [call(500, "order"), call(5000, "order"), call(5001, "look")]
  const script = { calls, faults: "cut:g1->c1@400+4s,pause:b1@4990+200", calmAt: 6000, until: 20_000 }
  const scenario = defineScenario({ system: cluster, topology, script })
  const [order, page] = collect(successes(Calls), run(scenario, scenario.script(1)))
  expect([order?.id, page?.response]).toMatchObject(["o2", { orders: ["o1", "o2"] }])
})

it("a view gets the time to drain a backlog that outlasts the recovery phase", { tags: "slow" }, () => {
  const scenario = named("region-lost")
  const input = { ...scenario.script(1, 45_000_000), faults: faults("power:eu-west@1s+44s") }
  expect(violated(run(scenario, input, { keep: "nothing" }))).toEqual([])
})

it("both promises of availability apply to a view again after its rebuild", { tags: "slow" }, () => {
  // The bounded queue stops the views while eu-west is down.
  const outage = faults("wipe:p1@500+100,wipe:p2@500+100,power:eu-west@2s+8s")
  expect(violated(play("bounded-queue", { faults: outage }))).toEqual(
    expect.arrayContaining(["available", "service-survives-a-region"]),
  )
})
