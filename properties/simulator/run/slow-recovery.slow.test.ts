/** The wait for a backoff hides no bug: it keeps the user's settings, ignores quiet time, and a pass states what it has allowed. */
import { join } from "node:path"
import * as fc from "fast-check"
import { holds, simulate } from "snowglobe"
import { afterEach, describe, expect, it, vi } from "vitest"
import { inputOfBatch } from "#search"
import { type AnySystem, defineScenario, faultLimitsOf, type Input, run, withFaultLimits } from "#simulator/run"
import { endOf, faultShape } from "#simulator/world"
import { runCliInline, runCliInlineJson } from "../../cli/run-cli.ts"
import { blocking, checked, evicting, prompt } from "../../support/fixtures/slow-recovery.ts"

afterEach(() => void vi.restoreAllMocks())

/** What `holds` prints if it passes, or else its error. */
const outputOf = (...[subject, options]: Parameters<typeof holds>): Promise<string> => {
  const info = vi.spyOn(console, "info").mockImplementation(() => {})
  vi.spyOn(console, "warn").mockImplementation(() => {})
  return holds(subject, { seed: 1, shrink: 0, ...options }).then(
    () => `${info.mock.calls.at(-1)}`,
    (error: Error) => error.message,
  )
}

describe("a settleMillis that the user has set", () => {
  const longestFaultOf = ({ faults, calmAt }: Input): number => {
    const disruptions = faults.filter(({ kind }) => faultShape(kind).class !== "time")
    const lengths = disruptions.map((fault) => Math.min(endOf(fault, calmAt), calmAt) - fault.at)
    const delays = disruptions.map(({ kind, value = 0 }) => (kind === "late" ? value : 0))
    return Math.max(0, ...lengths, ...delays) / 1000
  }

  it.each([
    [4000, 5000, undefined],
    [5000, 5000, undefined],
    [4000, 5000, 3000],
    [4000, 5000, 4000],
    [4000, 5000, 6000],
    [20_000, 5000, 15_000],
    [4000, 30_000, 3000],
    [60_000, 30_000, undefined],
  ])(
    "stays in each run without a long fault: millis %i, settleMillis %i, duration up to %s",
    (millis, settleMillis, max) => {
      const system = evicting({ expiry: 1000, penalty: 1e9 })
      const own = defineScenario({ system, name: "evicting/own", storm: { millis, settleMillis } })
      const scenario = withFaultLimits(
        own,
        max === undefined ? undefined : faultLimitsOf({ duration: { max } }, "test"),
      )
      let shortRuns = 0
      for (let nth = 1; nth < 40; nth++) {
        const { input } = run(scenario, inputOfBatch(scenario, { seed: 1 }, nth), { keep: "nothing" })
        if (longestFaultOf(input) > millis) continue
        shortRuns++
        expect((input.until - input.calmAt) / 1000, `run ${nth}`).toBe(settleMillis)
      }
      expect(shortRuns).toBeGreaterThan(10)
    },
  )

  it("gives way to a long fault of the search, and the pass then states the recovery", async () => {
    const system = evicting({ expiry: 5000, penalty: 20_000 })
    const scenario = defineScenario({ system, name: "evicting/own", storm: { settleMillis: 5000 } })
    const output = await outputOf(scenario, { numRuns: 20, faults: { include: ["isolate"], duration: 6000 } })
    expect(output).toMatch(/holds in 20 runs.* The longest recovery took \d\d s after the faults/)
  })
})

describe("quiet time between faults", () => {
  const outage = { kind: "isolate", target: "server", at: 400_000, for: 1500 } as const
  const system = evicting({ expiry: 1000, penalty: 40_000 })

  it("excuses nothing", () => {
    const gaps = fc.array(fc.integer({ min: 4100, max: 40_000 }), { minLength: 1, maxLength: 8 })
    const property = fc.property(gaps, (gaps) => {
      let { at } = outage as { at: number }
      const harmless = gaps.map((gap) => {
        at -= gap
        return { kind: "bounce", target: "bystander", at } as const
      })
      expect(simulate(system, { calls: [], faults: [...harmless, outage] }).verdict).toBe("violated")
    })
    return fc.assert(property, { seed: 1, numRuns: 15 })
  })

  it("is not filled by a fault that has no effect", () => {
    const unnoticed = { kind: "isolate", target: "bystander", at: 1000, for: outage.at } as const
    const result = simulate(system, { calls: [], faults: [unnoticed, outage] })
    expect(result).toMatchObject({ verdict: "violated", faultsWithoutEffect: [{ target: "bystander" }] })
  })
})

describe("a pass after long faults", () => {
  const slow = { expiry: 30_000, penalty: 120_000 }
  const faults = { include: ["isolate"], duration: "40 seconds" } as const
  const systems = { "a liveness property": evicting, "a call": blocking, "a final check": checked }

  it.each(Object.entries(systems))("states the slow recovery of %s, and no fast one", async (_, systemOf) => {
    const outputWith = (penalty: number) =>
      outputOf(systemOf({ ...slow, penalty }) as AnySystem, { numRuns: 15, faults })
    expect(await outputWith(120_000)).toMatch(/holds in .* The longest recovery took \d{2,3} s after the faults\./)
    expect(await outputWith(0)).toMatch(/holds in 15 runs\.(?!.*recovery)/)
  })

  it("names an option that makes the same search fail", async () => {
    expect(await outputOf(evicting(slow), { numRuns: 15, faults })).toContain("option recoversWithin of")
    expect(await outputOf(evicting(slow, { recoversWithin: 26_000 }), { numRuns: 15, faults })).toContain("FOUND")
  })

  it("has advice for a final check that makes the same search fail", async () => {
    const options = { numRuns: 15, faults }
    expect(await outputOf(checked(slow), options)).toContain("less, let the final check fail with a sentence")
    expect(await outputOf(checked(slow, "the server is still evicted"), options)).toContain("FOUND")
  })

  it("does not take the `after` of `progresses` for a slow recovery", () => {
    const property = fc.property(fc.nat(120_000), fc.integer({ min: 5000, max: 60_000 }), (after, outage) => {
      const faults = [{ kind: "isolate", target: "server", at: 2000, for: outage }] as const
      const { verdict, limits } = simulate(prompt(after), { calls: [], faults })
      expect([verdict, limits.longestRecovery]).toEqual(["holds", undefined])
    })
    return fc.assert(property, { seed: 1, numRuns: 15 })
  })

  it("states a slow call that only the search's own long outages have caused, and honours `returnsWithin` there", async () => {
    const eviction = { expiry: 100_000, penalty: 200_000 }
    const options = { numRuns: 100, faults: { include: ["isolate"] } } as const
    expect(await outputOf(blocking(eviction), options)).toContain("less, set the option returnsWithin of available.")
    expect(await outputOf(blocking(eviction, { returnsWithin: 30_000 }), options)).toContain("FOUND")
  })

  it("states a slow recovery after an outage that the search has tried and discarded", async () => {
    const isSlow = (output: string) => /The longest recovery took \d+ s/.test(output)
    for (const seed of [1, 2]) {
      const options = { seed, numRuns: 40 }
      const isFound = (await outputOf(evicting(slow, { recoversWithin: 60_000 }), options)).includes("FOUND")
      expect([isFound, isSlow(await outputOf(evicting(slow), options))]).toEqual([true, true])
    }
  })

  it("does not state a recovery that the user has allowed", async () => {
    const output = await outputOf(evicting(slow, { recoversWithin: 200_000 }), { numRuns: 15, faults })
    expect(output).toMatch(/holds in 15 runs\.(?!.*recovery)/)
  })

  const load = ["--load", join(import.meta.dirname, "../../support/fixtures/slow-recovery.ts")]
  it.each([
    [["run", "evicting/storm", "--faults", "isolate:server@1s+40s"]],
    [["shake", "evicting/storm", "--runs", "15", "--jobs", "1", "--include", "isolate", "--fault-duration", "40s"]],
  ])("states it in the text and the JSON of %j", async (args) => {
    const { code, json } = await runCliInlineJson(...args, ...load)
    const seconds = Math.ceil(json.limits.longestRecovery / 1e6)
    expect([code, seconds > 26]).toEqual([0, true])
    const { out } = await runCliInline(...args, ...load)
    expect(out.replace(/\s+/g, " ")).toContain(`The longest recovery took ${seconds} s after the faults.`)
  })
})
