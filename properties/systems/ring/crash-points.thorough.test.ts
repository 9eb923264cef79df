/**
 * Crash points of a reshard and a migration: each completes, loses no acknowledged write, and leaves each key on one
 * shard. A small scenario runs once without crashes, and then once per step that a crash could undo, with that node
 * crashing there.
 */
import { describe, expect, it } from "vitest"
import { type Input, run, type Scenario } from "#simulator/run"
import { defaultTopology, Kind } from "#simulator/world"
import { ring } from "#systems/ring"
import { crashedAt, type Point, pointsOf } from "../crash-points.ts"
import { withoutStacks } from "../play.ts"
import { named, violated } from "./play.ts"

withoutStacks()

const small: Scenario = {
  ...named("storm"),
  system: ring,
  design: {},
  parameters: { shards: 2, spare: 1, keys: 6, clients: 3, pace: 0 },
  topology: defaultTopology,
}

/** An input with `many` writes and as many reads, and the operator's requests in the middle. */
const inputOf = (many: number, requests: readonly Input["operations"][number]["call"][]): Input => ({
  ...named("storm").script(1),
  operations: [
    ...Array.from({ length: many }, (_, nth) => ({
      id: `p${nth}`,
      client: "c1",
      at: 350_000 + nth * 6000,
      call: { _tag: "put", key: nth % 6 },
    })),
    ...Array.from({ length: many }, (_, nth) => ({
      id: `g${nth}`,
      client: "c2",
      at: 353_000 + nth * 6000,
      call: { _tag: "get", key: (nth * 5) % 6 },
    })),
    ...requests.map((call, nth) => ({ id: `w${nth}`, client: "c3", at: 400_000 + nth * 20_000, call })),
  ],
  faults: [],
  calmAt: 1_500_000,
  core: ["m1", "m2", "m3", "s1", "s2", "s3"],
  until: 15_000_000,
})

const facts = new Set<unknown>(["Adopted", "Moved", "Dropped", "Migrated", "Published"])

/** The steps that a crash could undo, or separate from the next step. */
const points = (baseline: Input): readonly Point[] => {
  const result = run(small, baseline, { keep: "everything" })
  expect(violated(result)).toEqual([])
  const nodes = result.world.nodes
  let [begun, settled] = [false, false]
  return pointsOf(result, ({ kind, node, value }) => {
    if (settled) return "enough"
    const { _tag } = (value ?? {}) as { readonly _tag?: string }
    const step = _tag === "Published" ? (value as { readonly step: string }).step : ""
    if (step !== "" && step !== "settled") begun = true
    const id = nodes[node]?.id
    if (!begun || id === undefined || nodes[node]?.client === true) return []
    settled = step === "settled"
    return kind === Kind.sync || (kind === Kind.fact && facts.has(_tag)) ? [id] : []
  })
}

describe("a crash of any node at any point", () => {
  const transfer = { _tag: "transfer", from: 0, to: 1, amount: 10 }
  it.each([
    ["a reshard", 60, inputOf(30, [{ _tag: "resize", shards: 3 }, transfer])],
    ["a migration", 12, inputOf(12, [{ _tag: "migrate" }])],
  ] as const)("%s completes", (_, least, baseline) => {
    const crashes = points(baseline)
    expect(crashes.length).toBeGreaterThan(least)
    for (const [nth, { at, node }] of crashes.entries()) {
      const result = crashedAt(small, baseline, [{ at, node }])
      expect([nth, node, at, result.defect, violated(result)]).toEqual([nth, node, at, undefined, []])
      const settled = result.invariants.find(({ name }) => name === "resharding-settles")
      expect([node, at, settled?.waits]).toEqual([node, at, undefined])
    }
  })
})
