/** The number of runs that `holds` makes by default. */

import { Effect } from "effect"
import * as fc from "fast-check"
import { beforeEach, expect, it, onTestFinished, vi } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { holds } from "#search/testing"
import { defineSystem } from "#simulator/kit"
import { type AnySystem, defineScenario } from "#simulator/run"
import { booking } from "../../tools/flaws/booking.ts"

// The other tests keep 100 runs, which support/setup.ts sets.
beforeEach(() => {
  const before = fc.readConfigureGlobal()
  const { numRuns: _, ...parameters } = before
  fc.configureGlobal(parameters)
  return () => fc.configureGlobal(before)
})

/** The number of runs that a pass prints. */
const runsOf = async (system: AnySystem, options = {}): Promise<number> => {
  const info = vi.spyOn(console, "info").mockImplementation(() => {})
  onTestFinished(() => info.mockRestore())
  await holds(defineScenario({ system, storm: { operations: 2 } }), { unknown: "allow", ...options })
  return Number(/holds in (\d+) runs/.exec(String(info.mock.lastCall))?.[1])
}

/** A node whose timer fires at this interval, in milliseconds. */
const ticker = (millis: number) =>
  defineSystem({
    name: "ticker",
    description: "A node sleeps again and again.",
    nodes: { node: Effect.forever(Effect.sleep(millis)) },
    invariants: {},
  })

it("makes 1,000 cheap runs, 100 expensive ones, and a number in between that depends only on the seed", async () => {
  expect(await runsOf(ticker(1000))).toBe(1000)
  expect(await runsOf(ticker(0.8))).toBe(100)
  const between = await runsOf(ticker(2))
  expect(between).toSatisfy((runs: number) => runs > 100 && runs < 1000)
  expect(await runsOf(ticker(2))).toBe(between)
})

it("makes as many runs as numRuns says, whatever they cost", async () => {
  expect(await runsOf(ticker(1000), { numRuns: 7 })).toBe(7)
  expect(await runsOf(ticker(0.8), { numRuns: 110 })).toBe(110)
})

it("makes 100 runs of plain Node programs", async () => {
  const idle = defineNodeSystem({
    name: "idle",
    description: "It idles.",
    nodes: { app: () => {} },
    invariants: () => ({}),
  })
  expect(await runsOf(idle, { invariant: "no-defects" })).toBe(100)
})

it("finds a bug that needs a late message, a lost message and a restart", () =>
  expect(holds(booking, { design: { cancel: "memory" }, shrink: 0 })).rejects.toThrow("atomic"))
