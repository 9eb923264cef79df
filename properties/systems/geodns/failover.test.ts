/** `no-false-failover` accuses the failover of a region that is up, and no other. */
import * as fc from "fast-check"
import { type ScriptFault, simulate } from "snowglobe"
import { geodns } from "snowglobe/systems/geodns"
import { expect, it } from "vitest"
import { runs } from "../../support/thorough/scale.ts"

/** The only prober that counts cannot reach us-east. Its third failed probe, at about 2.5 s, marks that region as down. */
const verdictWith = (...faults: readonly ScriptFault[]) => {
  const { invariants } = simulate(geodns, {
    design: { health: "one-prober" },
    parameters: { users: 0, probe: 1000, timeout: 500 },
    calls: [],
    faults: [{ kind: "cut", target: "prober1->us-east", at: 0, for: 4000 }, ...faults],
  })
  return invariants.find(({ name }) => name === "no-false-failover")?.verdict
}

it("accuses the failover of a region that only one prober cannot reach", () =>
  expect(verdictWith({ kind: "crash", target: "us-west", at: 2200, for: 100 })).toBe("violated"))

it.each(["crash", "pause", "isolate"] as const)("accuses it even after the fault %s of the other probers", (kind) => {
  const faults = ["prober2", "prober3"].map((target) => ({ kind, target, at: 2200, for: 2000 }))
  expect(verdictWith(...faults)).toBe("violated")
})

it("does not accuse the failover of a region that has gone down since the latest probes", () => {
  const outage = fc.record({
    kind: fc.constantFrom("crash", "pause", "isolate"),
    at: fc.integer({ min: 2200, max: 2400 }),
  })
  const property = fc.property(outage, (outage) => {
    expect(verdictWith({ ...outage, target: "us-east", for: 4000 })).toBe("holds")
  })
  return fc.assert(property, { numRuns: runs(4) })
})
