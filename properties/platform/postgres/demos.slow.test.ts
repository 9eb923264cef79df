/** The demos in demos/services/postgres: each stored counterexample violates its flawed design and no fix, and runs repeat exactly. */
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { inputOfRun } from "#search"
import { outsidePromises } from "#simulator/kernel"
import type { Design } from "#simulator/kit"
import { type Input, readSaved, run } from "#simulator/run"
import { lostUpdate } from "../../../demos/services/postgres/lost-update/system.ts"
import { outbox } from "../../../demos/services/postgres/outbox/system.ts"
import { writeSkew } from "../../../demos/services/postgres/write-skew/system.ts"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { raceTwoOperations } from "../../../src/search/shrink/operations.ts"
import { ShrinkState } from "../../../src/search/shrink/shrink-state.ts"

const stored = (name: string): Input => {
  const file = new URL(`../../../demos/services/postgres/counterexamples/${name}.json`, import.meta.url)
  return Result.getOrThrow(readSaved(fileURLToPath(file))).input
}

describe.skipIf(findPostgres() === undefined)("the Postgres demos", () => {
  it.each([
    ["lost-update", lostUpdate, "unique", [{ counter: "for-update" }, { counter: "repeatable-read" }]],
    ["write-skew", writeSkew, "covered", [{ isolation: "serializable" }]],
    ["outbox", outbox, "published", [{ progress: "delete" }]],
  ])("have a counterexample %s that passes with each fix", async (name, scenario, invariant, fixes) => {
    const input = stored(name)
    const verdictWith = (design: Design) =>
      run(scenario, { ...input, design }).invariants.find(({ name }) => name === invariant)?.verdict
    expect(input.operations.length).toBeLessThanOrEqual(3)
    expect(await outsidePromises(() => [input.design, ...fixes].map(verdictWith))).toEqual([
      "violated",
      ...fixes.map(() => "holds"),
    ])
  })

  it("shrink to the two calls that race, without the calls that opened their connections", async () => {
    const call = { _tag: "next", input: null }
    const operations = [0, 500_000, 1_000_000, 1_000_000].map((at, nth) => ({
      id: `o${nth + 1}`,
      client: `c${1 + (nth % 2)}`,
      at,
      call,
    }))
    const input = { ...stored("lost-update"), operations, faults: [], calmAt: 2_000_000 }
    const { smallest } = await outsidePromises(() => {
      const state = new ShrinkState(lostUpdate, input, "unique", { maxCandidates: 10, onTry: () => {} })
      raceTwoOperations(state)
      return state
    })
    expect(smallest.operations.map(({ client }) => client).sort()).toEqual(["c1", "c2"])
  })

  it.each([lostUpdate, writeSkew, outbox])(
    "give 5 random inputs of $name the same digests in opposite orders",
    async (scenario) => {
      const inputs = [1, 2, 3, 4, 5].map((nth) => inputOfRun(scenario, 1, nth))
      const digestsOf = (all: readonly Input[]) => outsidePromises(() => all.map((each) => run(scenario, each).digest))
      const digests = await digestsOf(inputs)
      expect(new Set(digests).size).toBe(inputs.length)
      expect(await digestsOf(inputs.toReversed())).toEqual(digests.toReversed())
    },
  )
})
