/** The slow counterpart of station.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { exponential, hashPair } from "#simulator/kernel"
import { runs } from "../../../support/thorough/scale.ts"
import { station } from "./station.fixtures.ts"

/** The mean response time of an M/M/c queue (Erlang, 1917), in milliseconds. */
const erlang = (workers: number, work: number, utilisation: number): number => {
  const load = workers * utilisation
  let [term, sum] = [1, 0]
  for (let k = 0; k < workers; k++) {
    sum += term
    term *= load / (k + 1)
  }
  const waits = term / (1 - utilisation)
  return work + (waits / (sum + waits)) * (work / (workers * (1 - utilisation)))
}

describe("a station", () => {
  it("has the mean response time of the Erlang C formula", async () => {
    const shapes = fc.record({
      workers: fc.integer({ min: 1, max: 40 }),
      work: fc.integer({ min: 5, max: 50 }),
      percent: fc.integer({ min: 20, max: 85 }),
      seed: fc.integer(),
    })
    await fc.assert(
      fc.property(shapes, ({ workers, work, percent, seed }) => {
        const { one, until } = station({ workers })
        const many = 60_000
        // In microseconds, because `exponential` returns integers.
        const between = (1000 * work * 100) / (workers * percent)
        let [at, sum] = [0, 0]
        for (let nth = 0; nth < many; nth++) {
          at += exponential(hashPair(seed, 2 * nth), between) / 1000
          const came = at
          const needs = exponential(hashPair(seed, 2 * nth + 1), 1000 * work) / 1000
          const ends = (done: number) => {
            sum += done - came
          }
          one.join({ at, work: needs, ends })
        }
        until(at + 100_000)
        const expected = erlang(workers, work, percent / 100)
        expect(sum / many / expected).toBeGreaterThan(0.9)
        expect(sum / many / expected).toBeLessThan(1.1)
      }),
      { numRuns: runs(20), seed: 1 },
    )
  })
})
