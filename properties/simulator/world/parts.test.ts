/** Two systems in one world are independent: each part has its own nodes, design and verdicts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { schedulingStrategies } from "#simulator/kernel"
import { type Input, inputFormat, type RunResult, run, type Scenario, type ScenarioPart, storm } from "#simulator/run"
import { defaultTopology, type Fault } from "#simulator/world"
import { replication } from "#systems/replication"
import { entriesOf, fault, millis, second, withoutStackTraces } from "./test-world.ts"

const log: ScenarioPart = { system: replication, parameters: {}, design: {}, topology: defaultTopology }

const scenario = (...names: readonly string[]): Scenario => {
  const parts = Object.fromEntries(names.map((as) => [as, log]))
  return {
    name: "replication/beside",
    summary: "replicated logs side by side",
    parts,
    expects: "holds",
    about: [],
    script: () => input(names),
    inputs: storm({ name: "replication/beside", parts }),
  }
}

const nodes = (as: string) => ["n1", "n2", "n3"].map((id) => `${as}.${id}`)
const ids = (as: string) => [...nodes(as), `${as}.c1`, `${as}.c2`]

/** An input with 12 writes and 12 reads for each part, at the same times. */
const input = (names: readonly string[], more: Partial<Input> = {}): Input => ({
  format: inputFormat,
  scenario: "replication/beside",
  seed: 7,
  design: {},
  size: {},
  strategy: "fifo",
  operations: names.flatMap((as) => [
    ...Array.from({ length: 12 }, (_, nth) => ({
      id: `${as}w${nth}`,
      client: `${as}.c1`,
      at: (200 + nth * 100) * millis,
      call: { _tag: "write", key: nth % 2 },
    })),
    ...Array.from({ length: 12 }, (_, nth) => ({
      id: `${as}r${nth}`,
      client: `${as}.c2`,
      at: (250 + nth * 150) * millis,
      call: { _tag: "read", key: nth % 2, replica: nth % 3 },
    })),
  ]),
  faults: [],
  calmAt: 3 * second,
  core: names.flatMap(nodes),
  until: 20 * second,
  ...more,
})

const verdicts = (result: RunResult, as: string) =>
  result.invariants
    .filter(({ part }) => part === as)
    .map(({ name, verdict, exercised }) => ({ name, verdict, exercised }))
const verdictOf = (result: RunResult, as: string, invariant: string) =>
  verdicts(result, as).find(({ name }) => name === invariant)?.verdict

/** The trace entries of one part. */
const slice = ({ trace, world }: RunResult, as: string) => entriesOf(trace, world.nodes, ids(as))

/** Partitions a part's primary and writer from the replicas, and crashes the primary before the partition heals. */
const losePrimary = (as: string): readonly Fault[] => [
  fault("partition", `${as}.n1+${as}.c1|${as}.n2+${as}.n3`, 500 * millis, { id: "f1", for: 2 * second }),
  fault("crash", `${as}.n1`, 2400 * millis, { id: "f2", for: 400 * millis }),
]

describe("two parts of one world", () => {
  const both = scenario("a", "b")

  it("have separate verdicts: the flawed one loses an acknowledged write, and the other holds", () => {
    const result = run(both, input(["a", "b"], { design: { "b.ack": "local" }, faults: losePrimary("b") }))
    expect(verdictOf(result, "b", "acknowledged-writes-survive")).toBe("violated")
    expect(verdicts(result, "a").filter(({ verdict }) => verdict === "violated")).toEqual([])
    expect(result.verdict).toBe("violated")
    const correct = run(both, input(["a", "b"], { faults: losePrimary("b") }))
    expect(verdicts(correct, "b").filter(({ verdict }) => verdict === "violated")).toEqual([])
    expect(verdictOf(correct, "b", "acknowledged-writes-survive")).toBe("holds")
    const other = run(both, input(["a", "b"], { design: { "a.ack": "local" }, faults: losePrimary("a") }))
    expect(verdictOf(other, "a", "acknowledged-writes-survive")).toBe("violated")
    expect(verdicts(other, "b").filter(({ verdict }) => verdict === "violated")).toEqual([])
  })

  it("each have the same trace as when run alone, whatever faults affect the other", async () => {
    await fc.assert(
      fc.property(
        fc.nat(0xffff_ffff),
        fc.constantFrom(...schedulingStrategies),
        fc.boolean(),
        (seed, strategy, flawed) => {
          const design = flawed ? { "b.ack": "local" } : {}
          const more = { seed, strategy, faults: losePrimary("b") }
          // A run may end early, so compare the runs only up to the earliest end.
          const until = 5 * second
          const side = withoutStackTraces(() => run(both, input(["a", "b"], { ...more, design, until })))
          const alone = withoutStackTraces(() => run(scenario("a"), input(["a"], { seed, strategy, until })))
          const unhurt = withoutStackTraces(() => run(both, input(["a", "b"], { ...more, design, until, faults: [] })))
          const shared = Math.min(side.virtualMicros, alone.virtualMicros, unhurt.virtualMicros)
          const upTo = (lines: readonly unknown[]) => lines.filter((line) => (line as [number])[0] <= shared)
          expect(shared).toBeGreaterThanOrEqual(3 * second)
          expect(upTo(slice(side, "a")).length).toBeGreaterThan(500)
          expect(upTo(slice(side, "a"))).toEqual(upTo(slice(alone, "a")))
          expect(upTo(slice(unhurt, "a"))).toEqual(upTo(slice(alone, "a")))
          expect(verdicts(side, "a").map(({ name, verdict }) => [name, verdict])).toEqual(
            verdicts(alone, "a").map(({ name, verdict }) => [name, verdict]),
          )
        },
      ),
      { numRuns: 4 },
    )
  })

  it("report the same violations as when run alone", () => {
    const faults = losePrimary("b")
    const design = { "b.ack": "local" }
    const side = run(both, input(["a", "b"], { design, faults }))
    const alone = run(scenario("b"), input(["b"], { design, faults }))
    const violations = (result: RunResult) =>
      result.invariants
        .filter(({ part, verdict }) => part === "b" && verdict === "violated")
        .map(({ name, violation }) => [name, violation?.at, violation?.because])
    expect(violations(side).length).toBeGreaterThan(0)
    expect(violations(side)).toEqual(violations(alone))
  })
})
