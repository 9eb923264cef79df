/** A default search outlasts the timeouts of systems that it knows nothing about, whether they are quiet or busy. */
import * as fc from "fast-check"
import { describe, expect, it, vi } from "vitest"
import { checkRange, inputOfBatch, targetedRun } from "#search"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import type { Design, System } from "#simulator/kit"
import {
  faultLimitsOf,
  formatLongestOutage,
  run,
  type Scenario,
  scenarioOf,
  validateInput,
  withFaultLimits,
} from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { broadcast } from "../../tools/flaws/broadcast.ts"
import { kafka } from "../../tools/flaws/kafka.ts"
import { mapreduce } from "../../tools/flaws/mapreduce.ts"
import { swim } from "../../tools/flaws/swim.ts"
import { backoff, heartbeats, leases, polling } from "./outage.fixtures.ts"

/** The first finding in those of a search's first runs that use a strategy. Each run depends only on its number, so the others can be omitted. */
const findingOf = (system: System, design: Design = {}, runs = 1000, strategy = "outage") =>
  outsidePromises(() => {
    const scenario = scenarioOf(system)
    const cycle = scheduleOf(scenario, design)
    for (let nth = 1; nth < runs; nth++) {
      if (cycle[(nth - 1) % cycle.length] !== strategy) continue
      const [finding] = checkRange(scenario, { seed: 1, design }, nth, nth + 1).findings
      if (finding !== undefined) return finding._tag === "violation" ? finding.invariant : finding.line
    }
    return undefined
  })

describe("a default search finds", () => {
  it.each([
    ["swim", { dead: "ignored" }, "all-alive", swim],
    ["mapreduce", { report: "number" }, "output", mapreduce],
    ["mapreduce", { files: "create" }, "output", mapreduce],
    ["broadcast", { send: "five" }, "delivered", broadcast],
  ] as const)("the flaw of %s under %o", async (_, design, invariant, system) => {
    expect(await findingOf(system, design)).toBe(invariant)
    expect(await findingOf(system, {}, 200)).toBeUndefined()
  })

  it.each([
    ["quiet", 2, 170],
    ["busy", 25, 30],
  ])("an expiry without a timer in a %s system of %i nodes, up to %i s", async (_, nodes, longest) => {
    const property = fc.asyncProperty(fc.integer({ min: 5, max: longest }), async (expiry) => {
      expect(await findingOf(heartbeats(nodes, expiry, true))).toBe("rejoins")
    })
    await fc.assert(property, { seed: 1, numRuns: 4, examples: [[6], [longest]] })
    expect(await findingOf(heartbeats(nodes, 6, false), {}, 200)).toBeUndefined()
  })

  it("a worker that continues after its lease has expired", async () => {
    const property = fc.asyncProperty(fc.integer({ min: 5, max: 150 }), async (lease) => {
      expect(await findingOf(leases(lease, true))).toBe("fenced")
    })
    await fc.assert(property, { seed: 1, numRuns: 5, examples: [[10], [120]] })
    expect(await findingOf(leases(10, false), {}, 200)).toBeUndefined()
  })

  it.each([5, 20])("a crash of a Node program during its first poll, after %i s", async (interval) => {
    expect(await findingOf(polling(interval, true))).toBe("done")
    expect(await findingOf(polling(interval, false), {}, 50)).toBeUndefined()
  })

  it("a call that is interrupted between two requests of an Effect node", async () => {
    expect(await findingOf(kafka, { gaps: "skip" }, 1000, "interruptions")).toBe("no-skip")
    expect(await findingOf(kafka, {}, 200, "interruptions")).toBeUndefined()
  })
})

it("interrupts the calls of Effect nodes only with faults that they can have", () => {
  const scenario = scenarioOf(kafka)
  for (let nth = 0; nth < 20; nth++) {
    const { input, begun } = targetedRun(scenario, (drawn) => drawn, 1, nth, "interruptions")
    begun?.stop()
    expect(validateInput(scenario, input)).toBeUndefined()
  }
})

describe("a long outage", () => {
  const runsOf = (scenario: Scenario) =>
    [1, 2, 3, 4].map((nth) => targetedRun(scenario, (drawn) => drawn, 1, nth, "outage"))

  it("leaves a sender that backs off the time to recover", async () => expect(await findingOf(backoff)).toBeUndefined())

  it("is an ordinary input, which replays the same run", () => {
    const scenario = scenarioOf(broadcast)
    for (const { input, begun } of runsOf(scenario)) {
      expect(validateInput(scenario, input)).toBeUndefined()
      const { verdict, virtualMicros, calls, limits } = run(scenario, input)
      expect(begun?.runToEnd()).toMatchObject({ verdict, virtualMicros, calls, limits })
    }
  })

  it("is stated by the pass of an Effect system, with the length that it really had", async () => {
    const info = vi.spyOn(console, "info").mockImplementation(() => {})
    await holds(swim, { seed: 1, numRuns: 20 })
    const faults = Array.from(
      { length: 20 },
      (_, nth) => inputOfBatch(scenarioOf(swim), { seed: 1 }, nth).faults,
    ).flat()
    const longest = Math.max(...faults.map((fault) => fault.for ?? 0))
    expect(longest).toBeGreaterThan(30_000_000)
    expect(info.mock.calls).toEqual([[`snowglobe: swim/storm holds in 20 runs. ${formatLongestOutage(longest)}`]])
    info.mockRestore()
  })

  it("stops a server that uses TCP, so that it refuses connections", () => {
    const kindsOf = (usesTcp: boolean) =>
      Array.from({ length: 12 }, (_, nth) =>
        targetedRun(scenarioOf({ ...swim, usesTcp }), (drawn) => drawn, 1, nth, "outage"),
      ).flatMap(({ input }) => input.faults.map(({ kind }) => kind))
    expect(kindsOf(true)).toContain("stop")
    expect(kindsOf(false)).not.toContain("stop")
  })

  it("keeps to the duration and the kinds that the user has chosen", () => {
    const limits = faultLimitsOf({ include: ["isolate"], duration: { min: 500, max: 2000 } }, "test")
    const faults = runsOf(withFaultLimits(scenarioOf(swim), limits)).flatMap(({ input }) => input.faults)
    expect(faults.map((fault) => [fault.kind, fault.for])).toEqual(Array(4).fill(["isolate", 2_000_000]))
  })
})
