/**
 * Tests the arbitrary for random inputs: generated and shrunk inputs are valid, stay within the fault budget, and keep
 * their ids and seed.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { schedulingPolicies } from "#simulator/kernel"
import {
  checkFault,
  defaultStormOptions,
  drawValues,
  type Input,
  normaliseInput,
  resolveSetup,
  type Scenario,
  storm,
  targetsOf,
  withinBudget,
} from "#simulator/run"
import { endOf, type Fault, type FaultKind, faultKinds, faultShape, targetsOneMessage } from "#simulator/world"
import { scenarios } from "#systems"
import { classesBeyond, correct, expectMajority, expectRunnable, ids, shrunk } from "./storm.fixtures.ts"

const drawn = drawValues(correct.inputs, { seed: 5, numRuns: 400 })

describe("a storm", () => {
  it("generates valid inputs", () => {
    for (const input of drawn.slice(0, 200)) expectRunnable(input)
  })

  it("generates every family, every scheduling policy, and every kind except single-message faults and untolerated damage", () => {
    const damages = Object.values(correct.system.tolerates({ nodes: 3 }, {}).damages).flat()
    const kinds = (Object.keys(faultKinds) as FaultKind[]).filter(
      (kind) =>
        !targetsOneMessage(kind) &&
        kind !== "slow-cpu" &&
        kind !== "reset" &&
        kind !== "kill" &&
        kind !== "evict" &&
        kind !== "promote" &&
        (faultShape(kind).class !== "damage" || damages.includes(kind)),
    )
    const faults = drawn.flatMap((input) => input.faults)
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(kinds))
    expect(new Set(faults.map(({ kind }) => faultShape(kind).family)).size).toBe(5)
    expect(new Set(drawn.map(({ strategy }) => strategy))).toEqual(new Set(schedulingPolicies))
    expect(faults.length / drawn.length).toBeGreaterThan(4)
  })

  it("uses both modes: inputs with many faults fall on both sides of the budget", () => {
    const dense = drawn.filter(({ faults }) => faults.length >= 6)
    const survivable = dense.filter((input) => classesBeyond(input).size === 0).length
    expect(survivable / dense.length).toBeGreaterThan(0.15)
    expect(survivable / dense.length).toBeLessThan(0.85)
  })

  it("within the budget never makes more nodes unavailable than the design tolerates", () => {
    const taken = new Set<FaultKind>(["crash", "bounce", "pause", "isolate", "stop", "wipe", "stall", "full", "power"])
    let hit = 0
    for (const input of drawn) {
      if (classesBeyond(input).size > 0) continue
      const { nodes, parameters: size, system, design } = resolveSetup(correct, input)
      const away = (fault: Fault, at: number) =>
        taken.has(fault.kind) && fault.at <= at && at <= endOf(fault, input.calmAt)
          ? nodes.filter(({ id, region }) => id === fault.target || region === fault.target).map(({ id }) => id)
          : []
      for (const { at } of input.faults) {
        const gone = new Set(input.faults.flatMap((fault) => away(fault, at)))
        hit = Math.max(hit, gone.size)
        expect(gone.size).toBeLessThanOrEqual(system.tolerates(size, design).absent)
      }
    }
    expect(hit).toBe(2)
  })

  it("generates slow-cpu faults for systems with CPU work", () => {
    const system = { ...correct.system, hasWork: true }
    const faults = drawValues(storm({ ...correct, system }), { seed: 9, numRuns: 100 }).flatMap((input) => input.faults)
    const factors = faults.flatMap(({ kind, value }) => (kind === "slow-cpu" ? [value ?? 0] : []))
    expect(factors.length).toBeGreaterThan(5)
    expect(Math.min(...factors)).toBeGreaterThanOrEqual(2)
  })
})

describe("the fault budget", () => {
  /** A system with an unlimited budget, so that its inputs are unfiltered. */
  const wild = { ...correct, system: { ...correct.system, tolerates: () => boundless } }
  const boundless = { absent: 99, damaged: 99, damages: Object.keys(faultKinds) as FaultKind[], drift: 1e9, jump: 1e12 }
  const excessive = drawValues(storm(wild), { seed: 8, numRuns: 60 })

  it("drops exactly the faults that exceed it", () => {
    let dropped = 0
    for (const input of excessive) {
      for (const mode of ["survivable", "any-outage"] as const) {
        const faults = withinBudget(resolveSetup(correct, input), input, mode)
        const beyond = classesBeyond({ ...input, faults })
        expect([...beyond].filter((each) => mode === "survivable" || each !== "absence")).toEqual([])
        expect(input.faults.filter((fault) => faults.includes(fault))).toEqual(faults)
        expect(withinBudget(resolveSetup(correct, input), { ...input, faults }, mode)).toEqual(faults)
        dropped += input.faults.length - faults.length
        if (classesBeyond(input).size === 0) expect(faults).toEqual(input.faults)
      }
    }
    expect(dropped).toBeGreaterThan(100)
  })
})

describe("disk damage", () => {
  it("hits at most one node per run, and only nodes that others can rebuild", () => {
    const damaged = new Map<string, Set<string>>()
    for (const name of ["ring/storm", "ring/lost-disk", "queue/storm"]) {
      const scenario = scenarios.find((each) => each.name === name) as Scenario
      const hit = new Set<string>()
      damaged.set(name, hit)
      for (const { faults } of drawValues(scenario.inputs, { seed: 9, numRuns: 200 })) {
        const hurt = new Set(
          faults.flatMap(({ kind, target }) => (faultShape(kind).class === "damage" ? [target] : [])),
        )
        expect(hurt.size).toBeLessThanOrEqual(1)
        for (const node of hurt) hit.add(node)
      }
    }
    const [keepers, brokers] = [
      ["m1", "m2", "m3"],
      ["b1", "b2", "b3"],
    ]
    const members = ["s1", "s2", "s3"].flatMap((shard) => ["a", "b", "c"].map((each) => `${shard}${each}`))
    expect([...damaged.values()].map((nodes) => [...nodes].sort())).toEqual([
      keepers,
      [...keepers, ...members],
      brokers,
    ])
  })
})

describe("normalise", () => {
  it("is idempotent, and drops operations and faults with unknown targets", async () => {
    const sizes = fc.record({ nodes: fc.constantFrom(3, 4, 5), clients: fc.integer({ min: 1, max: 4 }) })
    let dropped = 0
    await fc.assert(
      fc.property(fc.constantFrom(...drawn), sizes, fc.integer({ min: 1, max: 4_000_000 }), (input, size, calmAt) => {
        const twice = [...input.operations, ...input.operations.slice(0, 2)]
        const messy = {
          ...input,
          operations: twice,
          size: { ...input.size, ...size },
          calmAt,
          core: input.core.slice(1),
        }
        const once = normaliseInput(correct, messy)
        expect(normaliseInput(correct, once)).toEqual(once)
        dropped += messy.faults.length - once.faults.length
        const targets = targetsOf(correct, once)
        for (const fault of once.faults) expect(checkFault(fault, targets)).toBeUndefined()
        for (const { client, at } of once.operations) {
          expect(targets.clients).toContain(client)
          expect(at).toBeLessThanOrEqual(calmAt)
        }
        expect(new Set(ids(once.operations)).size).toBe(once.operations.length)
        expectMajority(once)
      }),
    )
    expect(dropped).toBeGreaterThan(0)
  })

  it("does not change a generated input", () => {
    for (const input of drawn.slice(0, 100)) expect(normaliseInput(correct, input)).toEqual(input)
  })
})

describe("an input that fast-check has shrunk", () => {
  it("has no new ids: an id is dropped or kept, never changed", async () => {
    // Fixed parameters and an unlimited budget ensure that no filtered fault or operation reappears.
    const tolerant = () => ({ absent: 99, damaged: 99, damages: kinds, drift: 1e9, jump: 1e12 })
    const kinds = Object.keys(faultKinds) as FaultKind[]
    const system = { ...correct.system, tolerates: tolerant }
    const inputs = storm({ ...correct, system }, { ...defaultStormOptions, operations: 4, faults: 12, parameters: [] })
    const walk = ({ faults }: Input) => faults.length === 0
    let changed = 0
    let hit = 0
    for (const seed of [21, 22, 23, 24, 25, 26]) {
      const [root, ...candidates] = (await shrunk(inputs, seed, walk)) as [Input, ...Input[]]
      hit += root.faults.length
      const before = new Map<string, Input["operations"][number] | Fault>(
        [...root.operations, ...root.faults].map((each) => [each.id, each]),
      )
      for (const { operations, faults } of candidates) {
        expect(ids([...operations, ...faults]).filter((each) => !before.has(each))).toEqual([])
        const other = ({ id, kind, target }: Fault) => {
          const same = before.get(id) as Fault
          return same.kind !== kind || same.target !== target
        }
        expect(faults.filter(other)).toEqual([])
        changed += [...operations, ...faults].filter(({ id, at }) => at < (before.get(id)?.at ?? 0)).length
      }
    }
    expect(changed).toBeGreaterThan(0)
    expect(hit).toBeGreaterThan(5)
  })

  it("is almost empty if every input fails", async () => {
    const smallest = (await shrunk(correct.inputs, 3, () => false, 500)).at(-1)
    expect(smallest).toMatchObject({
      operations: [],
      faults: [],
      strategy: "fifo",
      size: { nodes: 3, clients: 1 },
    })
  })
})
