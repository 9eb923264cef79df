/** The slow counterpart of scenarios.test.ts. */
import * as fc from "fast-check"
import { assert, describe, expect, it } from "vitest"
import { checkRange, shake, shrinkFound } from "#search"
import { type Events, facts, requests, responses, returns, successes } from "#simulator/kit"
import { collect, defineScenario, type Input, run } from "#simulator/run"
import { cluster } from "#systems/cluster"
import { Cqrs } from "#systems/projection"
import { Ring } from "#systems/ring"
import { sourceOf } from "../../../src/lessons/explain/sources.ts"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { Calls, GatewayRpcs } from "../../../src/systems/cluster/algorithm/messages.ts"
import { confirmations, savedPages } from "../../../src/systems/cluster/invariants/ledger.ts"
import { isThorough, runs, sample } from "../../support/thorough/scale.ts"
import { faults, playing, violated } from "../play.ts"

const { named, play } = playing("cluster")
const lost = "confirmed-orders-survive"

it.for([1, 2, 3])("an order with a stale map may use its slack at two shards (seed %i)", (seed) => {
  const resize = { at: 100, client: 1, call: { _tag: "resize", shards: 1, without: ["s1", "s2"] } }
  const order = { at: 5200, client: 1, call: { _tag: "order" } }
  const script = { calls: [resize, order], faults: "power:us-east@2s+8s", calmAt: 10_000, until: 30_000 }
  const scenario = defineScenario({ system: cluster, name: "cluster/stale-map", parameters: { slack: 800 }, script })
  expect(violated(run(scenario, scenario.script(seed), { keep: "nothing" }))).toEqual([])
})

it.for([1, 3])("an order survives the loss of a region during a resharding to %i shards", (shards) => {
  // Its last attempt reaches a gateway that knows neither the new map nor any new leader.
  const resize = { at: 20, client: 3, call: { _tag: "resize", shards } }
  const order = { at: 420, client: 1, call: { _tag: "order" } }
  const script = { calls: [resize, order], faults: "power:us-east@100+4s", calmAt: 4100, until: 30_000 }
  const scenario = defineScenario({ system: cluster, name: "cluster/cold-gateway", script })
  expect(violated(run(scenario, scenario.script(420), { keep: "nothing" }))).toEqual([])
})

describe("the seams", () => {
  it("explain finds the code of a design in the system that it comes from", () => {
    const { designs } = sourceOf("cluster")
    expect(designs["ack=local"]).toMatchObject([
      { file: "../replication/designs/variants.ts", overrides: [{ file: "../replication/algorithm/raft.ts" }, {}] },
    ])
    // The log has a `read=any` too.
    expect(designs["read=any"]).toMatchObject([{ file: "../projection/designs/variants.ts" }])
  })
})

it("a rebuild survives a second fault, and a resharding", () => {
  const second = fc.constantFrom("crash:p2", "wipe:p2", "isolate:p2", "crash:s1a", "power:us-east", "sever:eu-west")
  return fc.assert(
    fc.property(fc.nat(1500), second, fc.nat(800), (start, fault, delay) => {
      const text = `wipe:p2@${2500 + start}+100,${fault}@${2610 + start + delay}+1500`
      expect(play("shard-joins", { faults: faults(text) }).verdict).toBe("holds")
    }),
    { numRuns: runs(6) },
  )
})

it("rows, requests and responses do not grow during a long run", () => {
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

it("the search checks the failover bound in at least 1 of 10 runs", () => {
  // One cycle of the strategies follows run 0, the script.
  const cycle = scheduleOf(named("storm")).map((strategy, nth) => ({ strategy, run: 1 + nth }))
  const aimed = cycle.filter(({ strategy }) => strategy === "region")
  const wanted = cycle.length / 10
  let checked = 0
  // The order of the runs does not change their count, so the likeliest come first.
  for (const { run } of new Set([...aimed, ...cycle])) {
    const { tally, findings } = checkRange(named("storm"), { seed: 2 }, run, run + 1)
    expect(findings).toEqual([])
    checked += tally.exercised["service-survives-a-region"] ?? 0
    if (checked >= wanted && !isThorough) break
  }
  expect(checked).toBeGreaterThanOrEqual(wanted)
})

it("the backlog of a long outage delays new orders, which is no violation", () => {
  const scenario = named("region-lost")
  const input = {
    ...scenario.script(1, 32_000_000),
    faults: faults("crash:b1@1s+20s,crash:b2@1s+20s,power:eu-west@21s+11s"),
  }
  expect(violated(run(scenario, input, { keep: "nothing" }))).toEqual([])
})

it("a view gets the time to drain a backlog that outlasts the recovery phase", () => {
  const scenario = named("region-lost")
  const input = { ...scenario.script(1, 45_000_000), faults: faults("power:eu-west@1s+44s") }
  expect(violated(run(scenario, input, { keep: "nothing" }))).toEqual([])
})

it("both promises of availability apply to a view again after its rebuild", () => {
  // The bounded queue stops the views while eu-west is down.
  const outage = faults("wipe:p1@500+100,wipe:p2@500+100,power:eu-west@2s+8s")
  expect(violated(play("bounded-queue", { faults: outage }))).toEqual(
    expect.arrayContaining(["available", "service-survives-a-region"]),
  )
})

describe("the final read", () => {
  const wiping = (...nodes: readonly string[]) => {
    const scenario = named("first-minute")
    const input = { ...scenario.script(1), design: { ack: "quorum" } }
    const wipes = faults(nodes.map((node) => `wipe:${node}@2s+100`).join())
    const { invariants } = run(scenario, { ...input, faults: wipes })
    return Object.fromEntries(invariants.map((each) => [each.name, each]))
  }

  it.each(["s1", "s2"])(
    "reports the orders of %s as lost if all its disks are, and that the design does not tolerate that",
    (shard) => {
      expect(wiping(...Ring.membersOf(shard, 3))[lost]).toMatchObject({
        violation: { because: expect.stringContaining(`is lost: every replica of ${shard} has lost its disk`) },
        untolerated: { length: 3 },
      })
    },
  )

  it("reports a shard that has no majority, without claiming a loss", () => {
    expect(wiping("s1a", "s1b")).toMatchObject({
      [lost]: { verdict: "holds" },
      "shards-respond": { violation: { because: expect.stringMatching(/^s1 does not respond to the final read/) } },
    })
    expect(wiping("s1a", "s2b")).toMatchObject({ [lost]: { verdict: "holds" }, "shards-respond": { verdict: "holds" } })
  })
})

it.each([
  ["first-minute", "power:us-east@1500+4s"],
  ["lost-order", "power:us-east@3s+4s"],
])(
  "in %s, the lost order reaches no view, its customer's page fails, and only the loss is a violation",
  (name, outage) => {
    const result = run(named(name), { ...named(name).script(1), faults: faults(outage) })
    const { because = "" } = result.invariants.find(({ violation }) => violation)?.violation ?? {}
    const [, customer, id] = /^(c\d) gets a confirmation of (\w+),/.exec(because) ?? []
    expect(violated(result)).toEqual(["confirmed-orders-survive"])
    expect(result.invariants.find((each) => each.name === "available")?.verdict).toBe("holds")
    expect(collect(savedPages, result).map(({ added }) => added)).not.toContain(id)
    const pages = collect(
      returns(Calls, "look").filter((_, { node }) => node === customer),
      result,
    )
    expect(pages.at(-1)?.outcome._tag).toMatch(/^(refused|unknown)$/)
  },
)

describe("a search with ack=local", () => {
  const [storm, design] = [named("storm"), { ack: "local" }]
  const expectLostOrder = (input: Input, simplest = input) => {
    const result = run(storm, input)
    const { because = "" } = result.invariants.find(({ name }) => name === lost)?.violation ?? {}
    expect(collect(confirmations, result).filter((id) => because.includes(id))).not.toEqual([])
    expect(simplest.faults.length).toBeLessThanOrEqual(2)
  }

  it.each([1, 2, 3])("ends on a lost order under seed %i", (seed) => {
    const { violation } = shake(storm, { seed, design, numRuns: 1 })
    assert(violation?.invariant === lost)
    expectLostOrder(violation.input)
  })

  it.each(sample([1, 2, 3], 3))(
    "shrinks a random run of seed %i that loses an order to one that still does",
    (seed) => {
      const options = { seed, design, invariant: lost }
      // Run 0 is the script.
      const [finding] = checkRange(storm, options, 1, 200).findings
      assert(finding?._tag === "violation")
      // Shrinking keeps the way in which the order is lost. A loss during a resharding needs more faults than the simplest one.
      const { input, otherwise } = shrinkFound(storm, options, finding)
      expectLostOrder(input, otherwise?.input)
    },
  )
})
