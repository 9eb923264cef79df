/** Tests that cohorts approximate individually simulated requests. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import type { RetryPolicy } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { runs } from "../../../support/thorough/scale.ts"
import { figure, violated } from "../../../systems/play.ts"
import { serviceOf } from "./service.ts"

/** Requests per second, for 10 workers with a service time of 20 ms. */
const capacity = 500

interface Site {
  readonly retry: RetryPolicy
  readonly sheds: boolean
  readonly percent: number
  readonly factor: number
}

/** Runs a service through a 2 s CPU slowdown, with cohorts of `slice` milliseconds. */
const measure = ({ retry, sheds, percent, factor }: Site, slice: number, seed = 1) => {
  const rate = (capacity * percent) / 100
  const system = serviceOf({ workers: 10, work: 20, ...(sheds && { queueTimeout: 500 }), retry, rate, slice })
  const script = { calls: [], faults: `slow-cpu:server=${factor}x@1s+2s`, calmAt: 3000, until: 25_000 }
  const scenario = defineScenario({ system, script })
  const result = run(scenario, scenario.script(seed), { keep: "nothing", digest: false })
  return { violated: violated(result), inTime: figure(result, "answered in time") }
}

it("cohorts give about the same results as single requests", async () => {
  const site = fc.record({
    // The circuit breaker is excluded: it counts consecutive failures, and a cohort has no order.
    retry: fc.constantFrom<RetryPolicy>("never", "immediate", "backoff", "budget"),
    sheds: fc.boolean(),
    percent: fc.integer({ min: 20, max: 70 }),
    factor: fc.integer({ min: 2, max: 20 }),
  })
  await fc.assert(
    fc.property(site, (drawn) => {
      const [cohorts, singles] = [measure(drawn, 50), measure(drawn, 1)]
      // Near the retry limit of 20 %, the verdict depends on the seed.
      const isAlike = (seed: number) => `${measure(drawn, 1, seed).violated}` === `${cohorts.violated}`
      if (`${cohorts.violated}` !== `${singles.violated}`) expect([2, 3, 4].some(isAlike)).toBe(true)
      expect(Math.abs(cohorts.inTime - singles.inTime)).toBeLessThan(10)
    }),
    { numRuns: runs(8), seed: 1 },
  )
})
