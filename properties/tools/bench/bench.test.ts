// @module-tag slow
/** Tests that the benchmarks do the work that they report. No test here asserts a duration. */

import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import * as fc from "fast-check"
import { beforeAll, describe, expect, it } from "vitest"
import { isThorough } from "../../thorough/scale.ts"
import { groupNames } from "./groups.ts"
import { median, medianRatio, quick, type Rounds, sideBySide, type Workload } from "./measure.ts"
import { formatNumber, formatTable, type Report, reachedOf, row } from "./table.ts"
import { callsOnBareEffect, rawHeap, ringOnBareEffect, sleepersOnBareEffect } from "./workloads/baselines.ts"
import {
  busyNodes,
  Countdown,
  callsOnKernel,
  callsOnTestClock,
  heartbeats,
  idleNodes,
  messagesPerHour,
  ringOnKernel,
  ringOnTestClock,
  ringWorld,
  sleepersOnKernel,
  sleepersOnTestClock,
} from "./workloads/kernel.ts"
import { largeRuns, passes, runOptions, shakeOptions, smallRuns, withoutFaults } from "./workloads/replication.ts"

const ring = { nodes: 10, peers: 1, record: "all" } as const

/** Workloads that can run any number of operations. Each counts its operations and throws on a mismatch. */
const exact: readonly Workload[] = [
  rawHeap,
  sleepersOnKernel,
  callsOnKernel,
  sleepersOnBareEffect,
  ringOnBareEffect,
  callsOnBareEffect,
  heartbeats,
  ringOnKernel("ring", ring),
  ringOnKernel("ring with plain handlers", { ...ring, isPlain: true }),
  ringOnKernel("wide ring", { nodes: 40, peers: 8, record: "nothing" }),
]

/** Workloads that split their operations equally among 10 fibers. */
const inTens: readonly Workload[] = [sleepersOnTestClock, ringOnTestClock, callsOnTestClock]

describe("a workload", () => {
  it.each(exact)("$name runs the requested number of operations", async (workload) => {
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 1, max: 300 }), async (size) => {
        expect(await workload.run(size)).toBe(size)
      }),
      { numRuns: 10 },
    )
  })

  it.each(inTens)("$name runs the requested number of operations, rounded up to a multiple of 10", async (workload) => {
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 1, max: 60 }), async (size) => {
        expect(await workload.run(size)).toBe(Math.ceil(size / 10) * 10)
      }),
      { numRuns: 5 },
    )
  })

  it("with many nodes wakes each node once per timer period", () => {
    expect(idleNodes(20).run(2)).toBe(2)
    expect(busyNodes(20).run(2)).toBe(2)
  })

  it.each([false, true])("has one trace entry for each message sent and delivered (plain handlers: %s)", (isPlain) => {
    const countdown = new Countdown()
    const world = ringWorld({ ...ring, isPlain }, countdown)
    countdown.run(world, 500)
    const kinds = [...world.simulation.trace].map(({ kind }) => kind)
    const count = (kind: number) => kinds.filter((each) => each === kind).length
    expect(count(8)).toBe(500)
    // Ten messages are always in flight, and the last one delivered is forwarded too.
    expect(count(7)).toBe(510)
  })

  it("of five nodes with heartbeats has 1.44 million messages an hour", () => {
    expect(messagesPerHour).toBe(1_440_000)
  })
})

describe("runs of the replicated log", () => {
  const small = smallRuns(2)
  const large = largeRuns(2)

  it("have the stated numbers of nodes, clients and operations", () => {
    for (const { operations, calmAt, size } of small.inputs) {
      expect(operations.length).toBe(50)
      expect(calmAt).toBeLessThanOrEqual(5_000_000)
      expect(size).toEqual({})
    }
    expect(small.scenario.parts[""]?.parameters).toMatchObject({ nodes: 3, clients: 2 })
    expect(large.scenario.parts[""]?.parameters).toMatchObject({ nodes: 5, clients: 4 })
    expect(large.inputs.some(({ faults }) => faults.length > 0)).toBe(true)
    expect(withoutFaults(large).inputs.every(({ faults }) => faults.length === 0)).toBe(true)
  })

  it("are counted as runs or as virtual seconds", async () => {
    expect(await passes("runs", small, shakeOptions, "run").run(1)).toBe(2)
    const seconds = (await passes("seconds", small, runOptions, "virtual second").run(1)) / 2
    expect(seconds).toBeGreaterThanOrEqual(4.8)
  })
})

describe("a measurement", () => {
  it("alternates between its workloads", async () => {
    const order: string[] = []
    const workload = (name: string): Workload => ({
      name,
      run: (size) => {
        order.push(name)
        for (const until = performance.now() + 2; performance.now() < until; );
        return size
      },
    })
    const rounds: Readonly<Record<"a" | "b", Rounds>> = await sideBySide(
      { a: workload("a"), b: workload("b") },
      { ...quick, rounds: 3, roundMillis: 1 },
    )
    expect(rounds.a.length).toBe(3)
    expect(rounds.b.length).toBe(3)
    expect(order.slice(-6)).toEqual(["a", "b", "a", "b", "a", "b"])
  })

  it("reports the median, and for a ratio the median of the per-round ratios", () => {
    expect(median([3, 1, 2])).toBe(2)
    expect(median([4, 1, 2, 3])).toBe(2.5)
    expect(medianRatio([10, 20, 90], [5, 10, 30])).toBe(2)
  })
})

describe("the table", () => {
  it("shows which target a value meets, for both lower and upper bounds", () => {
    expect([1.5, 1.2, 1].map((value) => reachedOf(value, 1.25, 1.1))).toEqual(["no", "first", "goal"])
    expect([0.05, 0.1, 0.2].map((value) => reachedOf(value, 0.1, 0.18))).toEqual(["no", "first", "goal"])
    expect(row("free", 1, "ns").reached).toBe(null)
    expect(row("of raw", 300, "ns", { ofRaw: 0.2, budget: [0.1, 0.18] }).reached).toBe("goal")
  })

  it("marks a value that falls below its regression limit", () => {
    const rows = [0.04, 0.05].map((ofRaw) => row("kernel", 300, "ns", { ofRaw, limit: 0.05 }))
    const lines = formatTable({ machine: { node: "24", cpus: 2, model: "any" }, rows }).split("\n")
    expect(lines.slice(3, 5)).toEqual([
      expect.stringMatching(/0\.0400 +≥ 0\.05 +no$/),
      expect.stringMatching(/0\.0500 +≥ 0\.05 +limit$/),
    ])
  })

  it("formats numbers with three significant digits", () => {
    expect([0, 0.0512, 0.512, 5.123, 51.23, 512.3, 51_234.5].map(formatNumber)).toEqual([
      "0",
      "0.0512",
      "0.512",
      "5.12",
      "51.2",
      "512",
      "51,235",
    ])
  })
})

describe("the command", () => {
  let report: Report
  /** These groups take most of the time, and other tests cover them too. */
  const slow = ["counts", "memory", "exploring", "postgres", "commands", "screen"]
  const groups = groupNames.filter((name) => isThorough || !slow.includes(name))

  beforeAll(() => {
    const { stdout, stderr, status } = spawnSync(
      process.execPath,
      [
        "--conditions=snowglobe-source",
        "properties/tools/bench/index.ts",
        "--quick",
        "--json",
        ...groups.map((name) => `--only=${name}`),
      ],
      { cwd: fileURLToPath(new URL("../../..", import.meta.url)), encoding: "utf8" },
    )
    expect(stderr).toMatch(/^(skipped the group postgres, .*\n)?$/)
    expect(status).toBe(0)
    report = JSON.parse(stdout)
  })

  it("prints all measurements as one JSON object", () => {
    expect(report.machine.node).toBe(process.version.slice(1))
    expect(report.rows.length).toBeGreaterThan(25)
    expect(new Set(report.rows.map(({ name }) => name)).size).toBe(report.rows.length)
    for (const { name, value, first, limit, reached } of report.rows) {
      // A paused UI writes 0 bytes, and a short sample may use no measurable CPU time.
      if (name.startsWith("screen")) expect(value).toBeGreaterThanOrEqual(0)
      else expect(value).toBeGreaterThan(0)
      expect(reached === null).toBe(first === undefined && limit === undefined)
    }
  })

  it("prints the cost of bare Effect below each kernel measurement, which has a regression limit", () => {
    for (const id of ["W1", "W2", "W3"]) {
      const [kernel, bare] = report.rows.filter(({ name }) => name.startsWith(id))
      expect(kernel?.limit).toBeGreaterThan(0)
      expect(bare).toMatchObject({ name: `${id} on bare Effect`, unit: "ns" })
    }
  })

  it("prints plain text with one line per row", () => {
    const text = formatTable(report)
    for (const { name } of report.rows) expect(text).toContain(`\n${name} `)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that there are none is the point
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/)
    expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(110)
  })
})
