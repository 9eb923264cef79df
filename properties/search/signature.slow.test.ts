/** The slow counterpart of signature.test.ts. */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { holds } from "#search/testing"
import { type Input, scenarioOf } from "#simulator/run"
import { desk } from "../support/fixtures/desk.ts"

const requested = ({ operations }: Input) => operations.map(({ call }) => (call as { readonly n: number }).n)

/** The signature of each bug, and the number of calls in its minimal input. */
const counterexamples = {
  nought: { reason: "sent nought", calls: 1 },
  many: { reason: "sent too many since", calls: 4 },
}

describe("two bugs that violate one invariant", () => {
  const storm = scenarioOf(desk)

  it("stay distinct: shrinking keeps the original bug, and reports the other if it finds it", () => {
    const found = new Set<string>()
    for (let seed = 1; seed <= 6; seed++) {
      const { reason = "", input, otherwise } = shake(storm, { seed, numRuns: 20 }).violation ?? {}
      found.add(reason)
      const numbers = input === undefined ? [] : requested(input)
      if (reason === counterexamples.many.reason) {
        expect(new Set(numbers).size).toBe(counterexamples.many.calls)
        expect(numbers).not.toContain(0)
        expect(otherwise && requested(otherwise.input)).toEqual([0])
      } else expect({ numbers, otherwise }).toEqual({ numbers: [0], otherwise: undefined })
    }
    expect(found).toEqual(new Set([counterexamples.many.reason, counterexamples.nought.reason]))
  })

  it("are separate findings with keepGoing", () => {
    const { violations, untold, verdicts } = shake(storm, { seed: 1, numRuns: 40, keepGoing: true })
    const found = violations.map(({ reason, input }) => ({ reason, calls: input.operations.length }))
    expect(new Set(found)).toEqual(new Set([counterexamples.many, counterexamples.nought]))
    expect(violations.reduce((sum, { seenIn }) => sum + seenIn, 0)).toBe(verdicts.violated)
    expect(untold).toBe(0)
  })

  it("are both in the report of a test", async () => {
    await expect(holds(desk, { seed: 2 })).rejects.toThrow(
      /was sent "too many since \d".* ALSO {5}Another run violates it differently: (a|#)\d+ was sent "nought"\n +npx snowglobe replay sg1\./s,
    )
  })
})
