/** Runs that expose a former bug of the correct design. Each needs a load, a name or a timing that a storm does not generate. */
import { describe, expect, it } from "vitest"
import { facts, returns, successes } from "#simulator/kit"
import { collect, defineScenario, every, type RunResult, run } from "#simulator/run"
import { ring } from "#systems/ring"
import { Published } from "../../../src/systems/ring/algorithm/facts.ts"
import { Store } from "../../../src/systems/ring/calls.ts"
import { lostCutoverResponse } from "./mutant-scripts.ts"
import { violated } from "./play.ts"

const call = (at: number, client: number, _tag: string, payload = {}) => ({ at, client, call: { _tag, ...payload } })

const outcomesIn = (result: RunResult, tag: "transfer" | "audit") =>
  collect(
    returns(Store, tag).map(({ outcome }, { time }) => ({ outcome: outcome._tag, time })),
    result,
  )

it("a transfer gives up after its deadline and one last poll, while the shard with its record is down", () => {
  const calls = [call(1000, 1, "transfer", { from: 0, to: 1, amount: 5 })]
  const script = { calls, faults: "crash:s3@1012+7s", calmAt: 9000, until: 12_000 }
  const scenario = defineScenario({ system: ring, script })
  const [transfer] = outcomesIn(run(scenario, scenario.script(1)), "transfer")
  expect(transfer?.outcome).toBe("unknown")
  expect(transfer?.time).toBeLessThan(6000)
})

it("a primary that pauses during a backfill does not resume it after the keys have moved back", () => {
  const puts = every(20, 16, (at, key) => call(at, 1, "put", { key }), 500)
  const calls = [puts, call(1000, 2, "resize", { shards: 2 }), call(3500, 2, "resize", { shards: 1 })]
  const scenario = defineScenario({
    system: ring,
    parameters: { keys: 16, shards: 1, spare: 1, replicas: 3, pace: 100 },
    script: { calls, faults: "pause:s1a@1100+4s", calmAt: 6000, until: 16_000 },
  })
  expect(violated(run(scenario, scenario.script(1)))).toEqual([])
})

it("a scan starts again if another call learns during the backoff that the missing shard has left", () => {
  const puts = every(15, 24, (at, key) => call(at, 2, "put", { key }), 300)
  const gets = [1100, 2081].map((at) => call(at, 1, "get", { key: 1 }))
  const calls = [puts, call(1000, 2, "resize", { shards: 2 }), call(1815, 1, "scan"), ...gets]
  const scenario = defineScenario({
    system: ring,
    // Only calls by hand can overlap within one client.
    name: "ring/by-hand",
    parameters: { keys: 24, pace: 200 },
    script: { calls, faults: "cut:c1->s3@1s+3s", sorted: true, calmAt: 4500, until: 9000 },
  })
  const sizes = successes(Store, "scan").map(({ response }) => response.pages.flat().length)
  expect(collect(sizes, run(scenario, scenario.script(1)))).toEqual([24])
})

it("the key `constructor` can be stored, moved to the dedicated shard and back, and read", () => {
  const key = "constructor"
  const moves = [call(600, 1, "route", { key, apart: true }), call(2000, 1, "route", { key, apart: false })]
  const calls = [call(500, 1, "put", { key }), ...moves, call(3500, 1, "get", { key })]
  const scenario = defineScenario({ system: ring, script: { calls, calmAt: 4000, until: 10_000 } })
  const result = run(scenario, scenario.script(1))
  expect(collect(successes(Store), result)).toHaveLength(4)
  expect(violated(result)).toEqual([])
})

it("an audit may starve while transfers never pause", () => {
  const transfer = (client: number) => (at: number, nth: number) =>
    call(at, client, "transfer", { from: (nth + client) % 16, to: (nth + client + 1) % 16, amount: 1 })
  const transfers = [2, 3, 4, 5].map((client) => every(50, 50, transfer(client), 500 + client))
  const scenario = defineScenario({
    system: ring,
    parameters: { clients: 5, people: 16 },
    script: { calls: [...transfers, call(700, 1, "audit")], calmAt: 3100, until: 10_000 },
  })
  const result = run(scenario, scenario.script(1), { digest: false, metrics: false })
  expect(outcomesIn(result, "audit")).toMatchObject([{ outcome: "unknown" }])
  expect(violated(result)).toEqual([])
})

it.for([
  { delay: 65, replicas: 1 },
  { delay: 110, replicas: 1 },
  { delay: 65, replicas: 3 },
])("a resharding ends on links of $delay ms, with $replicas replicas", ({ delay, replicas }) => {
  const puts = every(20, 8, (at, key) => call(at, 2, "put", { key }), 500)
  const scenario = defineScenario({
    system: ring,
    parameters: { replicas },
    script: {
      calls: [puts, call(1500, 1, "resize", { shards: 4 })],
      faults: `latency:*->*=${delay}ms@1400+20s`,
      calmAt: 21_400,
      until: 25_000,
    },
  })
  const result = run(scenario, scenario.script(1), { digest: false, metrics: false })
  const steps = facts(Published).map(({ step }, { time }) => ({ step, time }))
  expect(collect(steps, result).find(({ step }) => step === "dropping")?.time).toBeLessThan(20_000)
  expect(violated(result)).toEqual([])
})

it("the donors serve no old value while the responses to the cutover are lost", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const result = run(lostCutoverResponse, lostCutoverResponse.script(seed), { digest: false, metrics: false })
    expect(collect(successes(Store, "get"), result)).toHaveLength(33)
    expect(violated(result)).toEqual([])
  }
})

describe("a steady load", () => {
  const loadVerdict = (faults: string, people: number, design = {}) => {
    const crowds = every(100, 40, (at, nth) => call(at, 1 + (nth % 5), "crowd", { people, hot: 0, millis: 100 }), 300)
    const script = { calls: [crowds], faults, calmAt: 6000, until: 14_000 }
    const scenario = defineScenario({ system: ring, design, parameters: { clients: 5, keys: 200 }, script })
    const { invariants } = run(scenario, scenario.script(1), { digest: false, metrics: false })
    return invariants.find(({ name }) => name === "load-is-within-capacity")?.verdict
  }

  it.for(["crash:s1@500+1s", "pause:s1@500+2s", "isolate:s1@500+4s"])(
    "may overload a shard while the clients catch up after %s",
    (faults) => expect(loadVerdict(faults, 120)).toBe("holds"),
  )

  it("may not overload a shard because of a fault that has held up no call", () => {
    expect(loadVerdict("crash:s1@0+50", 400, { hot: "none" })).toBe("violated")
  })
})
