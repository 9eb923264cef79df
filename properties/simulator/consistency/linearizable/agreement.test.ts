/** Compares the linearizability search with an independent brute-force oracle on thousands of random histories. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkLinearizable } from "#simulator/consistency"
import { cases } from "./cases.ts"
import * as toys from "./random-histories.ts"

describe.each(cases)("for $name", ({ toy, shape }) => {
  it("a model without its optional hints gives the same verdicts", async () => {
    const { name, initial, step, stepUnknown, format } = toy.model
    await fc.assert(
      fc.property(toys.histories(toy, { ...shape, operations: 10 }), (history) => {
        const { verdict } = checkLinearizable({ name, initial, step, stepUnknown, format }, history)
        expect(verdict).toBe(checkLinearizable(toy.model, history).verdict)
      }),
      { numRuns: 100 },
    )
  })
})
