/** The slow counterpart of shake.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { BatchAggregator, type BatchChunk, checkRange, distinct, shake } from "#search"
import { asynchronous, comparable, fewHeads, fewTails, smallLog, tossed, tossing } from "./shake.fixtures.ts"

describe("shake on a coin", () => {
  it("shrinks to a minimal input for the first violated invariant, and never slips to another", () => {
    const scenario = tossing({ heads: 2, tails: 1 }, [fewHeads, fewTails])
    const found = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) {
      const { violation } = shake(scenario, { seed, numRuns: 20 })
      found.add(violation?.invariant ?? "none")
      const min = violation?.invariant === "few-heads" ? ["heads", "heads", "heads"] : ["tails", "tails"]
      expect(tossed(violation?.input ?? { operations: [] })).toEqual(min)
      expect(violation?.input.faults).toEqual([])
    }
    expect(found).toEqual(new Set(["few-heads", "few-tails"]))
  })

  it("gives the same result for any split into chunks, in any order", async () => {
    const scenario = tossing({ heads: 4, tails: 2, edge: 20 }, [fewHeads, fewTails])
    const [from, to] = [-2, 60]
    for (const keepGoing of [true, false]) {
      const batch = { seed: 4, keepGoing, corpus: [scenario.script(1), scenario.script(2)] }
      const whole = checkRange(scenario, batch, from, to)
      expect(distinct(whole.findings)).toHaveLength(keepGoing ? 2 : 1)
      const cuts = fc.uniqueArray(fc.integer({ min: from + 1, max: to - 1 }))
      await fc.assert(
        fc.property(cuts, fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }), (inside, order) => {
          const bounds = [from, ...inside.sort((a, b) => a - b), to]
          const pieces = bounds.slice(1).map((end, nth): BatchChunk => {
            const start = bounds[nth] as number
            return { from: start, to: end, checked: checkRange(scenario, batch, start, end) }
          })
          const sum = new BatchAggregator(batch, from, to)
          const left = [...pieces]
          while (left.length > 0) {
            const [piece] = left.splice((order.next().value as number) % left.length, 1) as [BatchChunk]
            // A chunk can arrive twice, if a worker that was presumed lost had finished it.
            for (const each of [piece, piece]) sum.add(each)
          }
          expect(sum.isComplete).toBe(true)
          // Compare the JSON, because the order of keys must match too.
          expect(JSON.stringify(sum.checked)).toBe(JSON.stringify(whole))
        }),
        { numRuns: 20 },
      )
    }
  })
})

describe("shake on a log with asynchronous replication", () => {
  it("finds the same counterexample with the same seed", () => {
    expect(comparable(shake(smallLog, asynchronous))).toEqual(comparable(shake(smallLog, asynchronous)))
  })
})
