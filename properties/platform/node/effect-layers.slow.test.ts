/** Effect's own Node layers run unmodified on the simulated modules, and give the same results as in real Node. */
import { Fiber } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { Kind, outsidePromises } from "#simulator/kernel"
import { defineScenario, run } from "#simulator/run"
import client, { names } from "../../support/fixtures/node/effect-layers.ts"

const system = defineNodeSystem({
  name: "layers",
  description: "A client runs programs that connect to themselves.",
  nodes: { idle: () => {} },
  clients: 1,
  client: "../../support/fixtures/node/effect-layers.ts",
  calls: { call: fc.constantFrom(...names) },
  invariants: () => ({}),
})

it.each(names)("%s", async (input) => {
  const script = { calls: [{ at: 0, client: 1, call: { _tag: "call", input } }], calmAt: 1000, until: 30_000 }
  const scenario = defineScenario({ system, name: "layers/script", script })
  const { defect, trace } = await outsidePromises(() => run(scenario, scenario.script(1)))
  expect(defect).toBeUndefined()
  // Both copies of Effect keep their running fiber in a global. A leftover fiber would change the random draws of later runs.
  expect(Fiber.getCurrent()).toBeUndefined()
  const returned = [...trace].find(({ kind }) => kind === Kind.return)?.value
  expect(returned).toHaveProperty("outcome", { _tag: "ok", value: await client().call(input) })
})
