/** The slow counterpart of agreement.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkLinearizable, type History, type HistoryEntry, illegal, type Model } from "#simulator/consistency"
import { runs } from "../../../support/thorough/scale.ts"
import { cases } from "./cases.ts"
import { isLinearizable } from "./oracle.ts"
import * as toys from "./random-histories.ts"

/** Asserts that `order` has every completed operation once, respects real time, and is legal in the model. */
const expectLinearization = (model: Model, history: History, order: History): void => {
  const isComplete = ({ outcome }: HistoryEntry) => outcome._tag === "ok"
  expect(new Set(order).size).toBe(order.length)
  expect(order.filter(isComplete).length).toBe(history.filter(isComplete).length)
  let state = model.initial
  let latestCall = Number.NEGATIVE_INFINITY
  const wrong = order.find(({ input, outcome, calledAt, returnedAt }) => {
    latestCall = Math.max(latestCall, calledAt)
    state = outcome._tag === "ok" ? model.step(state, input, outcome.value) : model.stepUnknown(state, input)
    return state === illegal || outcome._tag === "refused" || (outcome._tag === "ok" && returnedAt < latestCall)
  })
  expect(wrong).toBeUndefined()
}

describe.each(cases)("for $name", ({ toy, shape }) => {
  it("the search agrees with the oracle, and its order is a linearization", async () => {
    const numRuns = runs(800)
    const seen = { holds: 0, violated: 0, unknown: 0, pending: 0 }
    await fc.assert(
      fc.property(toys.histories(toy, shape), (history) => {
        // About one queue history in a few thousand has too many orders for any search.
        const truth = isLinearizable(toy.model, history, 500_000)
        fc.pre(truth !== undefined)
        const result = checkLinearizable(toy.model, history)
        if (result.verdict !== "unknown") expect(result.verdict).toBe(truth ? "holds" : "violated")
        if (result.verdict === "holds") expectLinearization(toy.model, history, result.order)
        seen[result.verdict]++
        if (history.some(({ outcome }) => outcome._tag === "unknown")) seen.pending++
      }),
      { numRuns },
    )
    expect(Math.min(seen.holds, seen.violated)).toBeGreaterThan(numRuns / 5)
    expect(seen.pending).toBeGreaterThan(numRuns / 4)
    expect(seen.unknown).toBeLessThan(numRuns / 100)
  })
})
