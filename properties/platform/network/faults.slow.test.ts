/** The slow counterpart of faults.test.ts. */
import { describe, expect, it } from "vitest"
import { inputOfBatch, inputOfRun, shrink, sizeOfBatch, targetedRun } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { formatFaults, type Input } from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { endsServer, scenario, withText } from "./faults.fixtures.ts"

describe("a search", () => {
  it("generates resets in both modes, and ends only the nodes that may crash", async () => {
    const random = Array.from({ length: 60 }, (_, nth) => inputOfRun(scenario, 1, nth + 1))
    const cycle = scheduleOf(scenario)
    const [batch = [], ...exhaustive] = await outsidePromises(() =>
      [{}, ...(["crash", "blackout", "burst"] as const).map((every) => ({ every }))].map((more) => {
        const options = { seed: 1, ...more }
        const length = "every" in more ? Math.min(24, sizeOfBatch(scenario, options) ?? 24) : cycle.length
        return Array.from({ length }, (_, nth) => inputOfBatch(scenario, options, nth))
      }),
    )
    const faultsOf = (inputs: readonly Input[]) => formatFaults(inputs.flatMap(({ faults }) => faults))
    // Most strategies aim at busy nodes, so one cycle may well have no crash of the idle one.
    const outages = await outsidePromises(() =>
      Array.from({ length: 20 }, (_, nth) => targetedRun(scenario, (input) => input, 1, nth, "outage").input),
    )
    const targeted = [...batch.filter((_, nth) => nth > 0 && cycle[nth - 1] !== "random"), ...outages]
    for (const inputs of [random, targeted]) expect(faultsOf(inputs)).toMatch(/reset:[^=,]*@.*one-sided@/)
    for (const inputs of [random, targeted, ...exhaustive]) {
      expect(faultsOf(inputs)).toMatch(/(crash|bounce):other/)
      expect(faultsOf(inputs)).not.toMatch(endsServer)
    }
    expect(faultsOf(targeted)).toMatch(/upgrade:other@/)
  })

  it("shrinks a reset to one link, and keeps its kind", async () => {
    const { input } = await outsidePromises(() => shrink(scenario, withText("reset:*->*=one-sided@1s"), "no-error"))
    expect(formatFaults(input.faults)).toMatch(/^reset:(c1->server|server->c1)@\w+$/)
  })
})
