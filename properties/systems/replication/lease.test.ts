/** Leader leases: how long a primary may serve reads without a quorum, under the maximum clock drift. */
import { expect, test } from "vitest"
import { type Input, run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { scenarios } from "#systems"
import { runs } from "../../support/thorough/scale.ts"

const named = (name: string) => {
  const scenario = scenarios.find((each) => each.name === `replication/${name}`)
  if (scenario === undefined) throw new Error(`No scenario ${name}.`)
  return scenario
}

const scenario = named("expired-lease")
const seeds = Array.from({ length: runs(8) }, (_, seed) => seed)

const at = 1_000_000
const partition: Fault = { id: "f1", kind: "partition", target: "n1|n2+n3", at, for: 2_500_000 }
/** The worst case: n1's clock is slow and the other clocks are fast. */
const clocks: readonly Fault[] = [
  { id: "f2", kind: "drift", target: "n1", value: -200_000, at: 0 },
  { id: "f3", kind: "drift", target: "n2", value: 200_000, at: 0 },
  { id: "f4", kind: "drift", target: "n3", value: 200_000, at: 0 },
]

const call = (id: string, at: number, call: object): Input["operations"][number] =>
  ({ id, client: "c1", at, call }) as Input["operations"][number]

test("expires before another node can become primary, however fast the failover is", () => {
  const first = call("w1", 300_000, { _tag: "write", key: 0 })
  for (const seed of seeds) {
    const design = { read: "lease" }
    const input: Input = { ...scenario.script(seed), design, operations: [first], faults: [partition, ...clocks] }
    const withoutReads = run(scenario, input)
    const elected = [...withoutReads.trace].find(
      (entry) => entry.at > at && (entry.value as { readonly _tag?: string } | undefined)?._tag === "Elected",
    )
    const [since, replica] = [elected?.at ?? Number.NaN, elected?.node ?? Number.NaN]
    // The session discovers the new primary, writes there, and then reads from the old one.
    const operations = [
      first,
      call("r2", since + 10_000, { _tag: "read", key: 0, replica }),
      call("w3", since + 15_000, { _tag: "write", key: 0 }),
      call("r4", since + 20_000, { _tag: "read", key: 0, replica: 0 }),
    ]
    const { invariants } = run(scenario, { ...input, operations })
    expect(invariants.filter(({ verdict }) => verdict === "violated")).toEqual([])
  }
})

test("saves reads the quorum round trip", () => {
  const script = named("failover").script(1)
  // All reads go to the primary.
  const operations = script.operations.map((each) => ({ ...each, call: { ...(each.call as object), replica: 0 } }))
  const median = (read: string) => {
    const { metrics } = run(
      named("failover"),
      { ...script, operations, faults: [], design: { read } },
      { keep: "nothing" },
    )
    return metrics.find(({ name }) => name === "read p50")?.value ?? Number.NaN
  }
  expect(median("lease")).toBeLessThan(0.8 * median("confirmed"))
})

test("is unsafe with the wall clock", () => {
  const isBroken = (read: string) => run(scenario, { ...scenario.script(1), design: { read } }).verdict === "violated"
  expect(["lease", "wall-clock-lease"].map(isBroken)).toEqual([false, true])
})
