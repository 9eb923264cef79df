/** No default deadline accuses a correct exponential backoff, whatever has made the faults long. A loop that gives up is still accused. */
import * as fc from "fast-check"
import { holds, simulate } from "snowglobe"
import { describe, expect, it } from "vitest"
import { type AnySystem, addFaults, defineScenario, run, scenarioOf } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { type Backoff, retryingClient, retryingOutbox, retryingSystems } from "./backoff.fixtures.ts"

const worst: Backoff = { factor: 3, jitter: 0.5 }
const backoffs = fc.record({ factor: fc.constantFrom(1.5, 2, 3), jitter: fc.constantFrom(0, 0.2, 0.5) })

/** One order meets outages of the server that follow each other after `gap`. Their lengths and the gap are in seconds. */
const outagesOf = (lengths: readonly number[], gap = 0) => {
  let calmAt = 500
  const faults = lengths.map((seconds, nth) => {
    const at = nth === 0 ? calmAt : calmAt + 1000 * gap
    calmAt = at + 1000 * seconds
    return { kind: "isolate", target: "server", at, for: calmAt - at } as const
  })
  return { calls: [{ at: 600, client: 1, call: { _tag: "order" } as const }], faults, calmAt }
}

/** Adds the outages to the default script, as `--faults` does. */
const verdictOf = (system: AnySystem, lengths: readonly number[], seed = 1, gap = 0) => {
  const scenario = scenarioOf(system)
  const faults = outagesOf(lengths, gap).faults.map(
    (fault, nth): Fault => ({ ...fault, id: `f${nth}`, at: 1000 * fault.at, for: 1000 * fault.for }),
  )
  return run(scenario, addFaults(scenario.script(seed), faults), { keep: "nothing" }).verdict
}

describe.each(Object.entries(retryingSystems))("%s", (_, systemOf) => {
  it("waits for a backoff after outages of any length", () => {
    const lengths = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 4 })
    const property = fc.property(backoffs, lengths, fc.nat(), (backoff, each, seed) => {
      expect(verdictOf(systemOf(backoff), each, seed)).not.toBe("violated")
    })
    return fc.assert(property, { seed: 1, numRuns: 60 })
  })

  it("waits for a backoff that grows through the gaps between outages", () => {
    const lengths = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 2, maxLength: 8 })
    const property = fc.property(backoffs, lengths, fc.nat(), fc.nat(60), (backoff, each, seed, gap) => {
      expect(verdictOf(systemOf(backoff), each, seed, gap)).not.toBe("violated")
    })
    return fc.assert(property, { seed: 1, numRuns: 60 })
  })

  it("is violated by a loop that gives up during a long outage", () =>
    expect(verdictOf(systemOf({ ...worst, attempts: 5 }), [100])).toBe("violated"))

  it.each([
    ["a duration", {}, { include: ["isolate"], duration: "100 seconds" }],
    ["a long fault phase", { millis: 200_000 }, { include: ["isolate"] }],
    ["a duration and a short recovery phase", { settleMillis: 5000 }, { include: ["isolate"], duration: 100_000 }],
  ] as const)("accuses no backoff in a search with %s", async (_, storm, faults) => {
    const scenario = defineScenario({ system: systemOf(worst) as AnySystem, storm: { ...storm, operations: 10 } })
    await holds(scenario, { seed: 1, numRuns: 25, faults, unknown: "allow", shrink: 0 })
  })
})

it("keeps a deadline that the user has set, and reports how long the call needs", async () => {
  const system = retryingClient({ factor: 3, jitter: 0 }, { returnsWithin: 30_000 })
  const outage = outagesOf([40])
  const scenario = defineScenario({ system, script: { ...outage, until: outage.calmAt + 26_000 } })
  const failure = await holds(scenario, { seed: 1, numRuns: 1, shrink: 0 }).then(
    () => "",
    (error: Error) => error.message.replace(/\s+/g, " "),
  )
  const [, seconds] = /The call returns by .* the option returnsWithin: "(\d+) seconds"/.exec(failure) ?? []
  expect(seconds, failure).toBeDefined()
  const patient = retryingClient({ factor: 3, jitter: 0 }, { returnsWithin: 1000 * Number(seconds) })
  const again = defineScenario({ system: patient, script: { ...outage, until: outage.calmAt + 26_000 } })
  expect(run(again, again.script(1))).toMatchObject({ outcome: "done", unreturned: 0 })
})

it("`simulate` waits for a backoff, and a script keeps the end that it sets", () => {
  const system = retryingOutbox({ factor: 3, jitter: 0 }, "liveness")
  const { calmAt, ...input } = outagesOf([40])
  expect(simulate(system, input).verdict).toBe("holds")
  const scenario = defineScenario({ system, script: { ...input, calmAt, until: calmAt + 26_000 } })
  expect(run(scenario, scenario.script(1))).toMatchObject({ verdict: "violated", virtualMicros: 66_500_000 })
})
