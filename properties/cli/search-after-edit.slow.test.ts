/** platform/node/edited-fix.slow.test.ts tests this search through `replay`. */
import { Effect, Option } from "effect"
import { expect, it } from "vitest"
import { scenarioOf } from "#simulator/run"
import { oneNode } from "../../demos/register.ts"
import { searchAfterEdit } from "../../src/cli/search-after-edit.ts"

it("searches the design and the seed of the counterexample", async () => {
  const scenario = scenarioOf(oneNode)
  const design = { write: "in-memory" }
  const replayed = { scenario, input: { ...scenario.script(7), design }, invariant: "linearizable" }
  const oneRun = { maxEvents: Option.some("1"), maxMemory: Option.none(), maxTime: Option.none() }
  const { batch } = await Effect.runPromise(searchAfterEdit(replayed, [scenario], oneRun))
  expect(batch).toMatchObject({ design, seed: 7 })
})
