/** The slow counterpart of linearizable.test.ts. */
import { expect, it } from "vitest"
import { illegal, type Model } from "#simulator/consistency"
import { defineSystem, linearizable } from "#simulator/kit"
import { runScript } from "../helpers.ts"
import { Counter, stalling } from "./linearizable.fixtures.ts"

const counter: Model<number, { readonly amount: number }, number> = {
  name: "counter",
  initial: 0,
  step: (sum, { amount }, response) => (response === sum + amount ? response : illegal),
  stepUnknown: (sum, { amount }) => sum + amount,
  format: ({ amount }) => `add ${amount}`,
}

it("is unknown, with the reason, if the search exhausts its budget", () => {
  const system = defineSystem({ ...stalling, invariants: { linearizable: linearizable(counter, Counter) } })
  const amounts = [100, ...Array.from({ length: 28 }, (_, nth) => nth + 1), 0]
  const calls = amounts.map((amount, nth) => [100 + nth, { _tag: "add", amount }] as const)
  const result = runScript(system, { calls, calmAt: 600_000 })
  expect(result.verdict).toBe("unknown")
  expect(result.invariants.find(({ name }) => name === "linearizable")).toMatchObject({
    verdict: "unknown",
    waits: expect.stringContaining("exhausted its budget"),
  })
})
