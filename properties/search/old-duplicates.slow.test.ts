/** Old duplicates: what a search finds with them, when it generates none, and how a report shows them. */
import { describe, expect, it } from "vitest"
import { inputOfBatch, shake } from "#search"
import { formatReport, invariantToExplain, reportOf } from "#search/report"
import { type FaultOptions, heals, type System } from "#simulator/kit"
import {
  collect,
  defineScenario,
  faultLimitsOf,
  run,
  type ScriptCall,
  scenarioOf,
  withFaultLimits,
} from "#simulator/run"
import { type Fault, isOldDuplicate, Kind } from "#simulator/world"
import { deadlinesBeginAt, hasLongFault } from "../../src/simulator/run/backoff.ts"
import { exceedsLimits, limitFault } from "../../src/simulator/run/scenario/fault-limits.ts"
import { duplicateOf } from "../support/old-duplicate.ts"
import { alternatingBit, mutex, payments, register, singleWorker } from "./old-duplicates.fixtures.ts"

const forever = Number.POSITIVE_INFINITY
const verdictOf = (system: System) => shake(scenarioOf(system), { seed: 1, numRuns: 150 }).verdict

const call = (at: number, _tag: string, more = {}, client = 1): ScriptCall => ({ at, client, call: { _tag, ...more } })

/** Runs a script in which the first request with this tag is duplicated. */
const runWithCopy = (system: System, calls: readonly ScriptCall[], tag: string, millis?: number) => {
  const scenario = defineScenario({ system, name: "test/script", script: { calls, calmAt: 8000, until: 12_000 } })
  const input = scenario.script(1)
  return run(scenario, { ...input, faults: [duplicateOf(run(scenario, input), tag, millis)] })
}

describe("a search", () => {
  it.each([
    ["a register without deduplication", register(false), register(true)],
    ["an idempotency key that expires", payments(1000), payments(forever)],
    ["a grant without a round", mutex(false), mutex(true)],
  ])("finds %s, and passes its fix", (_, flawed, correct) => {
    expect([verdictOf(flawed), verdictOf(correct)]).toEqual(["violated", "holds"])
  })

  it.each<[string, System]>([
    [
      "excludes delays",
      payments(300, { exclude: ["latency", "reorder", "clog", "swizzle", "late", "degrade", "pause"] }),
    ],
    ["includes no delays", payments(300, { include: ["loss", "duplicate"] })],
    ["excludes duplicates", payments(0, { exclude: ["duplicate"] })],
    ["has only short faults", payments(1000, { include: ["twice"], duration: { max: 100 } })],
    ["needs ordered links", alternatingBit({ include: ["loss", "duplicate"] })],
  ])("passes a correct system that %s", (_, system) => {
    expect(verdictOf(system)).toBe("holds")
  })

  it("generates old duplicates without other delays if include names twice", () => {
    expect(verdictOf(alternatingBit({ include: ["twice"] }))).toBe("violated")
  })

  it("is refused if its exclusions and those of the system together leave no fault", () => {
    const scenario = scenarioOf(payments(forever, { include: ["twice"] }))
    const limits = faultLimitsOf({ exclude: ["duplicate"] }, "test")
    expect(() => withFaultLimits(scenario, limits)).toThrow("leave no fault")
  })

  it("delivers each copy before the recovery phase", () => {
    const scenario = scenarioOf(payments(forever, { include: ["twice"] }))
    const inputs = Array.from({ length: 30 }, (_, nth) => inputOfBatch(scenario, { seed: 1 }, nth))
    const margins = inputs.flatMap(({ faults, calmAt }) => faults.map(({ at, value = 0 }) => calmAt - at - value))
    expect(margins.length).toBeGreaterThan(10)
    expect(Math.min(...margins)).toBeGreaterThanOrEqual(0)
  })
})

describe("the fault twice", () => {
  const prompt: Fault = { id: "f1", kind: "twice", target: "c1->server#1", at: 0 }
  const old: Fault = { ...prompt, value: 20_000_000 }

  it("delays only the copy, and ends when that is delivered", () => {
    const runOf = (millis?: number) => runWithCopy(payments(forever), [call(100, "pay")], "pay", millis)
    const [atOnce, later] = [runOf(), runOf(2000)]
    const timesOf = ({ trace }: typeof later, kind: Kind) =>
      trace.filter((entry) => entry.kind === kind && Object(entry.value)._tag === "pay").map(({ at }) => at)
    const [original = 0, copy = 0] = timesOf(atOnce, Kind.deliver)
    expect(timesOf(later, Kind.deliver)).toEqual([original, copy + 2_000_000])

    const endsOf = ({ trace }: typeof later) => trace.filter(({ kind }) => kind === Kind.heal).map(({ at }) => at)
    expect([endsOf(atOnce), endsOf(later)]).toEqual([[], [copy + 2_000_000]])
    expect(collect(heals, later), "it is not a fault that lasts").toEqual([])
  })

  it.each<FaultOptions>([{ exclude: ["late"] }, { duration: 100 }])(
    "without a delay is within the limits %j",
    (options) => {
      const limits = faultLimitsOf(options, "test")
      expect(limitFault(limits, prompt, 30_000_000)).toEqual(prompt)
      expect([prompt, old].map((fault) => exceedsLimits(limits, fault))).toEqual([false, true])
      expect([prompt, old].map(isOldDuplicate)).toEqual([false, true])
    },
  )

  it("does not lengthen the recovery, however late or frequent its copies are", () => {
    const faults = [0, 3, 6, 9].map((seconds) => ({ ...old, at: seconds * 1_000_000 }))
    const input = { ...scenarioOf(payments(forever)).script(1), faults, calmAt: 30_000_000, until: 60_000_000 }
    expect([hasLongFault(input), deadlinesBeginAt(input)]).toEqual([false, input.calmAt])
  })

  it("excuses a failed call when its copy arrives, and not while that is in flight", () => {
    const verdictWith = (...calls: readonly ScriptCall[]) =>
      runWithCopy(singleWorker, [call(100, "work"), ...calls], "work", 3000).verdict
    expect(verdictWith(call(1000, "work"), call(3150, "work"))).toBe("holds")
    expect(verdictWith(call(1000, "work"), call(1050, "work", {}, 2))).toBe("violated")
  })
})

describe("the report of an old duplicate", () => {
  const reportWithCopy = (...script: Parameters<typeof runWithCopy>) => {
    const result = runWithCopy(...script)
    const invariant = invariantToExplain(result) ?? expect.fail("The run holds.")
    const lines = formatReport(reportOf({ ...result, result, invariant }))
    const start = lines.findIndex((line) => line.includes("t (ms)"))
    return { card: lines.slice(0, start).join(" ").replace(/\s+/g, " "), rows: lines.slice(start, -3) }
  }

  it("has the arrival of the copy between the write that it undoes and the read", () => {
    const calls = [call(100, "write", { value: 1 }), call(500, "write", { value: 2 }), call(1500, "read")]
    const { card } = reportWithCopy(register(false), calls, "write", 1000)
    expect(card).toMatch(
      /WHAT.*write 2.*duplicated “write 1” from c1, and the copy reaches server 1(\.0\d)? s after the original.*read → 1/,
    )
  })

  it.each([
    ["pay", payments(1000), [call(100, "pay")], 2000],
    ["grant", mutex(false), [], 600],
  ])(
    "draws the original %s as an ordinary message, and names the copy that causes the violation",
    (tag, system, calls, millis) => {
      const { card, rows } = reportWithCopy(system, calls, tag, millis)
      const deliveries = rows.filter((row) => /─ (duplicated: )?(pay|grant 2) ─|╌ (pay|grant 2) ╌/.test(row))
      expect(deliveries.map((row) => /╌|duplicated/.exec(row)?.[0])).toEqual([undefined, "duplicated"])
      expect(card).toMatch(/WHAT.*the copy reaches/)
    },
  )
})
