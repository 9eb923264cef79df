/** Tests that two bugs that violate the same invariant are found, shrunk and reported separately. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { holds } from "#search/testing"
import { client, defineSystem, serve } from "#simulator/kit"
import { type Input, run, scenarioOf } from "#simulator/run"
import { reasonOf } from "../../src/search/run-range.ts"
import { Desk, desk } from "../support/fixtures/desk.ts"

const requested = ({ operations }: Input) => operations.map(({ call }) => (call as { readonly n: number }).n)

/** The signature of each bug, and the number of calls in its minimal input. */
const counterexamples = {
  nought: { reason: "sent nought", calls: 1 },
  many: { reason: "sent too many since", calls: 4 },
}

describe("two bugs that violate one invariant", () => {
  const storm = scenarioOf(desk)

  it("stay distinct: shrinking keeps the original bug, and reports the other if it finds it", {
    tags: "slow",
  }, () => {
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

  it("are separate findings with keepGoing", { tags: "slow" }, () => {
    const { violations, untold, verdicts } = shake(storm, { seed: 1, numRuns: 40, keepGoing: true })
    const found = violations.map(({ reason, input }) => ({ reason, calls: input.operations.length }))
    expect(new Set(found)).toEqual(new Set([counterexamples.many, counterexamples.nought]))
    expect(violations.reduce((sum, { seenIn }) => sum + seenIn, 0)).toBe(verdicts.violated)
    expect(untold).toBe(0)
  })

  it("are both in the report of a test", { tags: "slow" }, async () => {
    await expect(holds(desk, { seed: 2 })).rejects.toThrow(
      /was sent "too many since \d".* ALSO {5}Another run violates it differently: \w+ was sent "nought"\n +npx snowglobe replay sg1\./s,
    )
  })
})

describe("a defect", () => {
  /** Two bugs that throw the same message from different lines. */
  const clumsy = defineSystem({
    name: "clumsy",
    description: "Clients request numbers.",
    nodes: {
      desk: serve(Desk, {
        ask: ({ n }) =>
          Effect.sync(() => {
            if (n === 0) throw new TypeError("no such row")
            if (n > 7) throw new TypeError("no such row")
            return "fine"
          }),
      }),
    },
    calls: Desk,
    client: client(Desk, "desk"),
    invariants: {},
  })

  it("is identified by its source location", () => {
    const { violations } = shake(scenarioOf(clumsy), { seed: 2, numRuns: 20, keepGoing: true })
    expect(violations.map(({ invariant, input }) => [invariant, requested(input)]).sort()).toEqual([
      ["no-defects", [0]],
      ["no-defects", [8]],
    ])
  })
})

const signaturesOf = (...reasons: readonly string[]) => {
  const result = run(scenarioOf(desk), scenarioOf(desk).script(1))
  return reasons.map((reason) => {
    const violation = { because: "", reason, evidence: [], entry: 0, at: 0 }
    return reasonOf(result, { ...(result.invariants[0] ?? expect.fail()), violation })
  })
}

it.each(["key keys", "entry entries", "cookie cookies", "batch batches", "cache caches", "process processes"])(
  "a signature is the same for the singular and the plural: %s",
  (nouns) => {
    const [one, many, other] = signaturesOf(...[...nouns.split(" "), "vote"].map((noun) => `lost ${noun}`))
    expect(one).toBe(many)
    expect(one).not.toBe(other)
  },
)

it("a signature is the same for a number and a range", () => {
  const [number, ...ranges] = signaturesOf("should have 99", "should have 99 to 100", "should have -5 to -1")
  expect(ranges).toEqual([number, number])
})
