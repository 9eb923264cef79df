/** The slow counterpart of storm.test.ts. */
import { describe, expect, it } from "vitest"
import { hashText } from "#simulator/kernel"
import { drawValues, type Input, validateDesignAndSize } from "#simulator/run"
import { scenarios } from "#systems"
import { correct, decode, expectRunnable, shrunk } from "./storm.fixtures.ts"

/** Predicates that steer shrinking: always fail, fail while enough operations or faults remain, and fail at random. */
const walks: readonly ((input: Input) => boolean)[] = [
  () => false,
  ({ operations }) => operations.length < 5,
  ({ faults }) => faults.length < 2,
  (input) => (hashText(JSON.stringify(input)) & 1) === 0,
]

describe("a storm", () => {
  it("generates valid inputs for every scenario", () => {
    for (const scenario of scenarios) {
      for (const input of drawValues(scenario.inputs, { seed: 6, numRuns: 3 })) {
        expect(decode(input)).toEqual(input)
        expect(validateDesignAndSize(scenario, input)).toBeUndefined()
        expect(input.scenario).toBe(scenario.name)
      }
    }
  })
})

describe("an input that fast-check has shrunk", () => {
  it("is valid and keeps its seed", async () => {
    let smaller = 0
    for (const [nth, walk] of walks.entries()) {
      for (const seed of [nth, nth + 100]) {
        const [root, ...candidates] = await shrunk(correct.inputs, seed, walk)
        expect(candidates.length).toBeGreaterThan(4)
        for (const candidate of candidates) {
          expectRunnable(candidate)
          expect(candidate.seed).toBe(root?.seed)
          if (JSON.stringify(candidate).length < JSON.stringify(root).length) smaller++
        }
      }
    }
    expect(smaller).toBeGreaterThan(200)
  })
})
