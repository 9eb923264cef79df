/** The sharding scenarios: their metrics respond to their parameters. */
import { describe, expect, it } from "vitest"
import type { Input, RunResult } from "#simulator/run"
import { defineScenario, firstViolated, run } from "#simulator/run"
import { ring } from "#systems/ring"
import { everyKey } from "../../../src/systems/ring/algorithm/config.ts"
import { placementOf } from "../../../src/systems/ring/algorithm/host.ts"
import { fourTo } from "../../../src/systems/ring/scenarios.ts"
import { faults, figure, named, play, violated } from "./play.ts"

describe("resharding from 4 shards", () => {
  const moved = (shards: number, placement: string) =>
    figure(play("four-to-eight", { design: { placement } }, fourTo(shards)), `4 to ${shards}: keys moved`)

  it("to 8 moves 50 % with both modulo and the ring", () => {
    for (const placement of ["modulo", "ring"]) {
      const result = play("four-to-eight", { design: { placement } })
      expect(Math.abs(figure(result, "4 to 8: keys moved") - 50), placement).toBeLessThan(5)
      expect(figure(result, "4 to 8: donors"), placement).toBe(4)
    }
  })

  it("to 5 moves 80 % with modulo and 20 % with the ring", () => {
    expect(Math.abs(moved(5, "modulo") - 80)).toBeLessThan(6)
    expect(Math.abs(moved(5, "ring") - 20)).toBeLessThan(6)
  })

  it("to 6 moves two thirds with modulo and one third with the ring", () => {
    expect(Math.abs(moved(6, "modulo") - 66.7)).toBeLessThan(6)
    expect(Math.abs(moved(6, "ring") - 33.3)).toBeLessThan(6)
  })
})

describe("a reshard without faults", () => {
  it.each([
    ["join-under-load", "ring"],
    ["four-to-eight", "modulo"],
    ["four-to-eight", "ring"],
  ])("rejects no request: %s with placement=%s", (name, placement) => {
    const result = play(name, { design: { placement }, faults: [] })
    const refused = result.metrics.filter(({ name }) => /refused|unknown/.test(name))
    expect(refused.map(({ value }) => value)).toEqual(refused.map(() => 0))
    expect(violated(result)).toEqual([])
  })

  it("takes longer with a slower copy, and moves the same keys", () => {
    const [quick, slow] = [0, 200].map((pace) => play("join-under-load", { size: { pace } }))
    if (quick === undefined || slow === undefined) throw new Error("Expected 2 runs.")
    expect(figure(slow, "4 to 5: took")).toBeGreaterThan(figure(quick, "4 to 5: took") + 200)
    expect(figure(slow, "4 to 5: keys moved")).toBe(figure(quick, "4 to 5: keys moved"))
    expect(figure(quick, "requests with a stale map")).toBeGreaterThan(0)
  })
})

it.each([1, 2, 3])("the retries during the first election of %i replicas are no overload", (replicas) => {
  const { system, parameters } = named("by-hand")
  const core = system.nodes({ ...parameters, replicas }).map(({ id }) => id)
  expect(violated(play("by-hand", { size: { replicas }, core }))).toEqual([])
})

describe("a shard of three nodes", () => {
  const withFault = (replicas: number, faultText: string, more: Partial<Input> = {}) => {
    const { system, parameters } = named("join-under-load")
    const core = system.nodes({ ...parameters, replicas }).map(({ id }) => id)
    return play("join-under-load", { size: { replicas }, faults: faults(faultText), core, ...more })
  }

  it("stays available without one node, while a single-node shard blocks", () => {
    const [one, three] = [withFault(1, "crash:s1@1450+2400"), withFault(3, "crash:s1a@1450+2400")]
    expect([violated(one), violated(three)]).toEqual([[], []])
    expect([figure(one, "unknown") > 0, figure(three, "unknown")]).toEqual([true, 0])
  })

  it("serves no reads from a partitioned former leader", () => {
    const key = everyKey.findIndex((each) => placementOf("ring", 4).owner(each) === "s1")
    const operation = (id: string, client: string, at: number, _tag: "put" | "get") => ({
      id,
      client,
      at: at * 1000,
      call: { _tag, key },
    })
    // One client writes through the new leader. The others first read from the old one just before it learns of the
    // change.
    const operations = [
      ...Array.from({ length: 30 }, (_, nth) => operation(`p${nth}`, "c1", 300 + nth * 50, "put")),
      ...[2, 3, 4, 5, 6, 7, 8].map((client) => operation(`g${client}`, `c${client}`, 1560 + client * 30, "get")),
    ]
    const size = { replicas: 3, clients: 8, keys: 1000 }
    const result = withFault(3, "partition:s1a|s1b+s1c@800+1s", { operations, size })
    expect(violated(result)).toEqual([])
    expect(result.invariants.find(({ name }) => name === "acknowledged-writes-are-read")?.exercised).toBe(7)
  })

  it("survives the loss of a disk in the middle of a reshard", () => {
    const result = withFault(3, "wipe:s2a@1500+200")
    expect(result.verdict).toBe("holds")
    expect(figure(result, "4 to 5: keys moved")).toBeGreaterThan(10)
  })
})

describe("a hot key", () => {
  /** The busiest shard's share of all requests, in percent. Requests cost no work here, so no shard is overloaded. */
  const share = (more: Partial<Input> = {}) =>
    figure(play("hot-key", { ...more, size: { ...more.size, effort: 0 } }), "requests to the busiest shard")

  const script = named("hot-key").script(1).operations
  const withPopularity = (hot: number) =>
    script.map((each) => {
      const call = each.call as { readonly _tag: string }
      return call._tag === "crowd" ? { ...each, call: { ...call, hot } } : each
    })
  const apart = [{ id: "r", client: "c1", at: 200_000, call: { _tag: "route", key: 0, apart: true } }, ...script]

  it("gives its shard 15 % plus a tenth of the rest, and never less than 15 % with more vnodes or shards", () => {
    const usual = share()
    expect(Math.abs(usual - 23.5)).toBeLessThan(3)
    expect(share({ design: { hot: "more-vnodes" } })).toBeGreaterThan(20)
    for (const cooler of [share({ size: { shards: 16 } }), share({ operations: apart })]) {
      expect(cooler).toBeLessThan(usual)
      expect(cooler).toBeGreaterThan(14)
    }
  })

  it("loads its shard in proportion to its popularity, and is one of many warm keys under Zipf's law", () => {
    const [none, five, thirty] = [0, 5, 30].map((hot) => share({ operations: withPopularity(hot) })) as [
      number,
      number,
      number,
    ]
    expect(thirty).toBeGreaterThan(five + 15)
    expect(none).toBeGreaterThan(16)
    expect(share({ operations: withPopularity(0), size: { keys: 4 } })).toBeGreaterThan(none + 5)
  })

  it("overloads its shard with any number of shards or a dedicated one, but not with request coalescing", () => {
    const overloads = (more: Partial<Input>) => violated(play("hot-key", more)).includes("load-is-within-capacity")
    // On a dedicated shard, the overload is at most 20 %, which takes longer to show.
    const longer = { _tag: "crowd", people: 4800, hot: 15, millis: 1200 }
    const alone = [...apart.slice(0, 2), { id: "l", client: "c2", at: 300_000, call: longer }]
    const ineffective = [{}, { design: { hot: "more-vnodes" } }, { size: { shards: 16 } }, { operations: alone }]
    expect(ineffective.map(overloads)).toEqual([true, true, true, true])
    expect(overloads({ design: { hot: "single-flight" } })).toBe(false)
    expect(overloads({ size: { effort: 1000 } })).toBe(false)
  })

  it("is spread out by key splitting, and gets fewer requests with a cache or single flight", () => {
    const result = (hot: string) => play("hot-key", { design: { hot }, size: { effort: 0 } })
    const [none, split, cache, coalesced] = ["none", "split", "cache", "single-flight"].map(result) as RunResult[]
    const likes = (run = none) => figure(run as RunResult, "likes on the busiest counter")
    expect(likes(split)).toBeLessThan(likes() / 2)
    const requests = (run = none) => figure(run as RunResult, "requests to shards")
    expect(requests(cache)).toBeLessThan(requests() * 0.9)
    expect(requests(coalesced)).toBeLessThan(requests() * 0.95)
  })
})

describe("a celebrity", () => {
  it("costs a write for every follower when posts are pushed, and none when they are pulled", () => {
    const inboxes = (fanout: string, people: number) =>
      play("celebrity", { design: { fanout }, size: { people }, faults: [] }).metrics.find(
        ({ name }) => name === "writes to inboxes",
      )?.value ?? 0
    // There are 4 posts by the first user, whom all others follow, and 4 by the second, who has 2 followers.
    expect(inboxes("push", 40)).toBe(4 * 39 + 4 * 2)
    expect(inboxes("push", 20)).toBe(4 * 19 + 4 * 2)
    expect(inboxes("hybrid", 40)).toBe(4 * 2)
    expect(inboxes("pull", 40)).toBe(0)
  })
})

describe("a scan", () => {
  it("waits for its slowest shard, so it takes longer with more shards", () => {
    const scan = (shards: number) =>
      figure(
        play("scatter-gather", { design: { gather: "wait" }, size: { shards, spare: 0 }, faults: tailed }),
        "scan p50",
      )
    const tailed = faults("latency:*->*=tailed/1ms@300")
    const [few, many] = [scan(4), scan(64)]
    expect(many).toBeGreaterThan(2 * few)
  })
})

describe("a scenario with a flawed design", () => {
  it.each([
    "flip-first",
    "stale-copy",
    "cached-directory",
    "migration",
    "celebrity-list",
    "transfer",
    "celebrity",
    "scatter-gather",
  ])("violates its target invariants, and passes with the correct design: %s", (name) => {
    const scenario = named(name)
    expect(violated(play(name)).filter((each) => scenario.about.includes(each))).not.toEqual([])
    const correct = Object.keys(scenario.design).map((choice) => [choice, scenario.system.designs[choice]?.default])
    expect(violated(play(name, { design: Object.fromEntries(correct) }))).toEqual([])
  })

  it("for transfers keeps the total with a saga, but a refund leaves an account above its limit", () => {
    const result = play("transfer", { design: { transfer: "saga" } })
    expect(violated(result)).toEqual(["transfers-are-isolated"])
    expect(firstViolated(result)?.violation?.because).toMatch(/can reach 220: 170 \+ 50 /)
  })
})

it("the wider bound for over 15 shards still catches a ring without virtual nodes", () => {
  const scenario = defineScenario({
    system: ring,
    parameters: { shards: 16 },
    design: { placement: "bare-ring" },
    script: { calls: [], calmAt: 500, until: 3000 },
  })
  expect(violated(run(scenario, scenario.script(1)))).toEqual(["load-is-balanced"])
})

it.for([5, 7, 9])("one shard grows to %i over links of 35 ms", (shards) => {
  const puts = Array.from({ length: 24 }, (_, key) => ({ at: 100, client: 1, call: { _tag: "put", key } }))
  const scenario = defineScenario({
    system: ring,
    name: "ring/distant-shards",
    topology: { remote: [35, 36] },
    parameters: { shards: 1, spare: 8, keys: 24 },
    script: {
      calls: [...puts, { at: 1000, client: 1, call: { _tag: "resize", shards } }],
      calmAt: 4000,
      until: 24_000,
    },
  })
  const result = run(scenario, scenario.script(1), { keep: "nothing" })
  expect(violated(result)).toEqual([])
  expect(figure(result, `1 to ${shards}: took`)).toBeLessThan(10_000)
})
