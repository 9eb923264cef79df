/** Tests that the benchmarks do the work that they report. No test here asserts a duration. */

import { spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { topics } from "#systems"
import { withoutReruns } from "../../cli/run-cli.ts"
import { writeFiles } from "../../support/folders.ts"
import { isThorough } from "../../support/thorough/scale.ts"
import { callsOnBareEffect, rawHeap, ringOnBareEffect, sleepersOnBareEffect } from "./baselines.ts"
import { drift } from "./drift.ts"
import { groups, runLimits } from "./groups.ts"
import {
  Countdown,
  callsOnKernel,
  callsOnTestClock,
  ringOnKernel,
  ringOnTestClock,
  ringWorld,
  sleepersOnKernel,
  sleepersOnTestClock,
} from "./kernel.ts"
import { median, medianRatio, minimalEffort, sideBySide, type Workload } from "./measure.ts"
import { formatTable } from "./table.ts"

/** Workloads that can run any number of operations. Each counts its operations and throws on a mismatch. */
const exact: readonly Workload[] = [
  rawHeap,
  sleepersOnKernel,
  callsOnKernel,
  sleepersOnBareEffect,
  ringOnBareEffect,
  callsOnBareEffect,
  ringOnKernel,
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

  it("has one trace entry for each message sent and delivered", () => {
    const countdown = new Countdown()
    const world = ringWorld(countdown)
    countdown.run(world, 500)
    const kinds = [...world.simulation.trace].map(({ kind }) => kind)
    const count = (kind: number) => kinds.filter((each) => each === kind).length
    expect(count(8)).toBe(500)
    // Ten messages are always in flight, and the last one delivered is forwarded too.
    expect(count(7)).toBe(510)
  })
})

describe("a measurement", () => {
  it("alternates between its workloads", async () => {
    const order: string[] = []
    const workload = (name: string): Workload => ({
      name,
      run: (size) => {
        order.push(name)
        return size
      },
    })
    const rounds = await sideBySide([workload("a"), workload("b")], { ...minimalEffort, rounds: 3 })
    expect(rounds.map(({ length }) => length)).toEqual([3, 3])
    expect(order.slice(-6)).toEqual(["a", "b", "a", "b", "a", "b"])
  })

  it("reports the median, and for a ratio the median of the per-round ratios", () => {
    expect(median([3, 1, 2])).toBe(2)
    expect(median([4, 1, 2, 3])).toBe(2.5)
    expect(medianRatio([10, 20, 90], [5, 10, 30])).toBe(2)
  })
})

// The groups express and redis install packages.
const omitted = ["express", "redis"]
it.each(Object.entries(groups).filter(([name]) => !omitted.includes(name)))(
  "the group %s shows its progress, and ends with a number in every cell",
  async (name, group) => {
    const progress = vi.spyOn(console, "error").mockReturnValue()
    onTestFinished(() => progress.mockRestore())
    using _ = isThorough ? undefined : withoutReruns()
    const { rows } = await group({ ...minimalEffort, comparesSizes: isThorough })
    expect(progress).toHaveBeenCalledWith(expect.stringMatching(/^measuring 1\//))
    if (name === "commands") expect(rows.map(({ ratio }) => ratio)).toEqual([undefined, undefined])
    else if (name === "nodes") expect(rows.map(({ ratio }) => ratio?.limit)).toEqual([undefined, 12])
    else expect(rows.filter(({ ratio }) => ratio !== undefined).length).toBeGreaterThanOrEqual(3)
    for (const number of rows.flatMap(({ value, ratio }) => [value, ...Object.values(ratio ?? {})])) {
      expect(number).toSatisfy((each: number) => Number.isFinite(each) && each > 0)
    }
  },
)

it("a comparison with another clone runs the same search there, once for each pair", () => {
  const other = mkdtempSync(join(tmpdir(), "snowglobe-other-"))
  onTestFinished(() => rmSync(other, { recursive: true }))
  const command = `require("node:fs").appendFileSync(__dirname + "/calls", process.argv.slice(2).join(" ") + "\\n")
    console.log('{"runs":2}')`
  writeFiles(other, { "src/setup/prepare.js": "", "src/bin/snowglobe": command })
  const { rows } = drift(other, [{ scenario: "list/storm", runs: 2 }], 2)
  expect(rows).toMatchObject([{ name: "list/storm, 2 runs", ratio: { value: expect.any(Number) } }])
  expect(readFileSync(join(other, "src/bin/calls"), "utf8")).toBe(
    "shake list/storm --runs 2 --jobs 1 --json\n".repeat(2),
  )
})

it("the group systems has a limit for each main system", () => {
  const storms = topics
    .slice(0, 2)
    .flatMap(({ entries }) => entries)
    .map(({ system }) => `${system.name}/storm`)
  expect(Object.keys(runLimits)).toEqual(expect.arrayContaining(storms))
})

it("a table has three significant digits, and marks a ratio that is over its limit", () => {
  const rows = [
    { name: "kernel", value: 51_234.5 },
    { name: "within", value: 51.23, ratio: { value: 0.05123, limit: 0.06 } },
    { name: "over", value: 5, ratio: { value: 2.1, limit: 2 } },
  ]
  expect(formatTable({ title: "Title", unit: "ns", rows }).split("\n")).toEqual([
    "Title",
    "                                  ns     ratio     limit",
    "  kernel                      51,200",
    "  within                        51.2    0.0512      0.06",
    "  over                             5       2.1         2  over the limit",
  ])
})

describe("the command", () => {
  const script = fileURLToPath(new URL("index.ts", import.meta.url))
  const bench = (...args: readonly string[]) =>
    spawnSync(process.execPath, ["--conditions=snowglobe-source", script, ...args], { encoding: "utf8" })

  it("refuses an unknown group in one line", () => {
    expect(bench("--only", "disks")).toMatchObject({
      status: 3,
      stdout: "",
      stderr: expect.stringMatching(/^there is no group "disks"; .* timers, .*\n$/),
    })
  })

  it("refuses an unknown commit in one line", () => {
    expect(bench("--against", "no-such-commit")).toMatchObject({
      status: 3,
      stderr: 'there is no commit "no-such-commit"\n',
    })
  })

  it("prints the selected group as JSON", () => {
    const { groups } = JSON.parse(bench("--json", "--quick", "--only", "timers").stdout)
    expect(groups).toEqual({ timers: expect.objectContaining({ unit: "ns" }) })
  })
})
