/**
 * Tests the built-in scenarios: each is well formed and has its expected verdict, and its metrics respond to its
 * parameters.
 */
import * as Schema from "effect/Schema"
import { describe, expect, it } from "vitest"
import { Input, parseFaults, type RunResult, type Scenario, validateDesignAndSize } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { scenarios } from "#systems"
import { committed } from "./committed-fingerprints.ts"
import { metricOf, named, runWith } from "./scenarios.fixtures.ts"

const faults = (text: string): readonly Fault[] => {
  const parsed = parseFaults(text)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

const seeds = [1, 2, 3]

/** The violated invariants among those that a scenario tests. */
const broken = (scenario: Scenario, { invariants }: RunResult): readonly string[] =>
  invariants
    .filter(({ verdict }) => verdict === "violated")
    .map(({ name }) => name)
    .filter((name) => scenario.about.includes(name))

describe.each(scenarios.map((scenario) => [scenario.name, scenario] as const))("%s", (name, scenario) => {
  it("has a name and a one-sentence summary, and tests invariants that exist", () => {
    expect(name).toMatch(/^[a-z-]+\/[a-z][a-z\d-]+$/)
    // Related systems share a prefix for their scenarios, as cache and cache-load do.
    expect(`${scenario.system.name}-`).toMatch(new RegExp(`^${name.split("/")[0]}-`))
    expect(scenario.summary).toMatch(/^[^\n.]{20,119}\.$/)
    const invariants = scenario.system.invariants.map((each) => each.name)
    expect(scenario.about.length).toBeGreaterThan(0)
    for (const each of scenario.about) expect(invariants).toContain(each)
  })

  it("uses designs and parameters that its system declares", () => {
    const { system, design, parameters: size } = scenario
    for (const [choice, value] of Object.entries(design)) {
      expect(Object.keys(system.designs[choice]?.values ?? {}), choice).toContain(value)
    }
    for (const [parameter, value] of Object.entries(size)) {
      expect(value, parameter).toBeGreaterThanOrEqual(system.parameters[parameter]?.min ?? Number.NaN)
      expect(value, parameter).toBeLessThanOrEqual(system.parameters[parameter]?.max ?? Number.NaN)
    }
  })

  it("has a valid script that differs between seeds only in the seed", () => {
    for (const seed of seeds) {
      const script = scenario.script(seed)
      expect(Schema.decodeUnknownSync(Input)(JSON.parse(JSON.stringify(script)))).toEqual(script)
      expect(validateDesignAndSize(scenario, script)).toBeUndefined()
      expect(script).toEqual({ ...scenario.script(0), seed })
      expect(script.scenario).toBe(name)
      expect(Math.max(...script.operations.map(({ at }) => at))).toBeLessThan(script.calmAt)
    }
  })
})

it("the script of every storm exercises all invariants, and holds", () => {
  // every-scenario.slow.test.ts checks that these are the verdicts of the runs.
  const storms = committed.filter((line) => /^\S+\/storm\t/.test(line))
  expect(storms.length).toBeGreaterThan(20)
  expect(storms.filter((line) => !line.includes("\tholds\t"))).toEqual([])
})

it("no two scenarios have the same name", () => {
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length)
})

describe("a script", () => {
  // In the last two scenarios, the seed decides whether the partitioned replica is elected, or whether the crash
  // interrupts a write.
  it.each([
    ["staleness", seeds],
    ["split-brain", seeds],
    ["longest-log", seeds],
    ["read-your-writes", [1, 3]],
    ["torn-tail", [1, 2]],
  ] as const)("of a flawed design violates the invariants that it tests: %s", (name, seeds) => {
    for (const seed of seeds) {
      const result = runWith(name, {}, seed)
      expect(result.verdict).toBe("violated")
      expect(broken(named(name), result).toSorted(), `seed ${seed}`).toEqual(named(name).about.toSorted())
    }
  })

  it.each(["lost-write", "failover", "storm"])("of a correct design holds: %s", (name) => {
    for (const seed of seeds) expect(runWith(name, {}, seed).verdict).toBe("holds")
  })

  it.each(["lost-write", "read-your-writes", "staleness", "split-brain", "longest-log", "torn-tail"])(
    "of a flawed design holds under the correct design: %s",
    (name) => {
      const { system, design } = named(name)
      const defaults = Object.keys(design).map((choice) => [choice, system.designs[choice]?.default])
      expect(defaults.length).toBeGreaterThan(0)
      const { invariants } = runWith(name, { design: Object.fromEntries(defaults) })
      expect(invariants.filter(({ verdict }) => verdict === "violated")).toEqual([])
    },
  )
})

describe("staleness", () => {
  const script = named("staleness").script(1)
  const behind = (millis: number) => faults(`latency:n1->n2=${millis}ms@0,latency:n1->n3=${millis}ms@0`)
  const others = "stale reads of others' writes"
  const own = "stale reads of one's own write"

  it("of other users' writes is proportional to the lag: 8 % at 40 ms, and 16 % at 80 ms", () => {
    const [at40, at80] = [runWith("staleness", { faults: behind(40) }), runWith("staleness", { faults: behind(80) })]
    expect(runWith("staleness").metrics).toEqual(at40.metrics)
    expect(Math.abs(metricOf(at40, others) - 8)).toBeLessThan(2)
    expect(Math.abs(metricOf(at80, others) - 16)).toBeLessThan(2)
    expect(Math.abs(metricOf(at40, "replica lag p50") - 41)).toBeLessThan(2)
    expect(Math.abs(metricOf(at80, "replica lag p50") - 81)).toBeLessThan(2)
    expect(metricOf(runWith("staleness", { faults: [] }), others)).toBeLessThan(2)
  })

  it("of a user's own write is 100 % for a reload after 20 ms, and 0 % after 60 ms", () => {
    const late = script.operations.map((each) =>
      each.client === "c1" && each.id.startsWith("r") ? { ...each, at: each.at + 40_000 } : each,
    )
    expect(metricOf(runWith("staleness"), own)).toBe(100)
    expect(metricOf(runWith("staleness", { operations: late }), own)).toBe(0)
  })
})

describe("backlog", () => {
  it("stays short with backpressure", () => {
    const refused = runWith("backlog", { design: { backlog: "backpressure" } })
    expect(metricOf(refused, "longest backlog")).toBeLessThan(8)
  })
})

describe("two of five", () => {
  it("stores fewer copies than a quorum", () => {
    const copies = ["local", "two", "quorum", "all"].map((ack) =>
      metricOf(runWith("two-of-five", { design: { ack }, faults: [] }), "acknowledged writes on disk"),
    )
    expect(copies).toEqual([1, 2, 3, 5])
  })
})

describe("lost-write", () => {
  const crash = faults("crash:n1@3s")
  const millisPerWrite = 60

  it("loses the unreplicated writes in a crash, in proportion to the lag", () => {
    for (const seed of seeds) {
      const lost = [100, 200, 400].map((lag) =>
        metricOf(runWith("lost-write", { faults: crash, size: { lag } }, seed), "RPO"),
      )
      for (const [nth, lag] of [100, 200, 400].entries()) {
        expect(Math.abs((lost[nth] ?? 0) - lag / millisPerWrite), `${lag} ms`).toBeLessThan(1)
      }
      expect(lost[2]).toBeGreaterThan(lost[1] ?? 0)
      const baseline = runWith("lost-write", { faults: crash }, seed)
      expect(metricOf(baseline, "RPO")).toBe(lost[1])
      expect(broken(named("lost-write"), baseline)).toEqual(["acknowledged-writes-survive"])
    }
  })

  it("loses nothing in the same crash under the correct design, at any lag", () => {
    for (const seed of seeds) {
      for (const lag of [200, 400]) {
        const design = { ack: "quorum", promote: "fenced" }
        const survived = runWith("lost-write", { faults: crash, design, size: { lag } }, seed)
        expect(metricOf(survived, "failovers")).toBeGreaterThan(0)
        expect(metricOf(survived, "RPO")).toBe(0)
        expect(survived.verdict).toBe("holds")
      }
    }
  })

  it("has slower writes under the correct design", () => {
    const [local, quorum] = ["local", "quorum"].map((ack) =>
      metricOf(runWith("lost-write", { design: { ack } }), "write p50"),
    )
    expect(local).toBeLessThan(10)
    expect(quorum).toBeGreaterThan(200)
  })
})

describe("failover", () => {
  it("takes longer with a longer election timeout, and loses no writes", () => {
    const outages = [250, 500, 1000].map((election) =>
      seeds.map((seed) => {
        const result = runWith("failover", { size: { election } }, seed)
        expect(metricOf(result, "failovers")).toBe(1)
        expect(metricOf(result, "RPO")).toBe(0)
        expect(metricOf(result, "RTO")).toBeGreaterThan(election)
        return metricOf(result, "RTO")
      }),
    )
    const [quick = [], middling = [], slow = []] = outages
    expect(Math.min(...slow)).toBeGreaterThan(Math.max(...quick))
    const mean = (all: readonly number[]) => all.reduce((sum, each) => sum + each, 0) / all.length
    expect(mean(middling)).toBeGreaterThan(mean(quick))
    expect(mean(slow)).toBeGreaterThan(mean(middling))
  })
})
