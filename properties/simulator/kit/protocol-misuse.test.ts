/** A mistake with `Network` or `Steps` is a defect, and does not leave a wrong value or half a step behind. */
import { Effect, Exit, Schema, type Scope } from "effect"
import { expect, it } from "vitest"
import { defineSystem, journal, makeSteps, type NodeServices } from "#simulator/kit"
import { Network } from "#simulator/world"
import { defectOf, runScript } from "./helpers.ts"

const defectIn = (program: Effect.Effect<unknown, never, NodeServices | Scope.Scope>) => {
  const nodes = { a: Effect.andThen(program, Effect.never), b: Effect.never }
  return defectOf(runScript(defineSystem({ name: "pair", description: "Two nodes.", nodes, invariants: {} }), {}))
}

it.each(["addressOf", "open"] as const)("%s needs a node that exists", (method) => {
  const defectWith = (id: string) => defectIn(Effect.map(Network, (network) => network[method](id)))
  expect(["b", "z"].map(defectWith)).toEqual([undefined, expect.stringContaining('there is no node "z", only a, b')])
})

it.each(["db.internal", "DB.internal."])("a lookup finds the node that has claimed %s", (host) => {
  const found: string[] = []
  defectIn(
    Effect.map(Network, ({ claim, lookup }) => {
      claim(host)
      found.push(...lookup(host), ...lookup("db.internal"))
    }),
  )
  expect(found).toEqual(["a", "a"])
})

it("after a step has thrown, nothing continues from its unsynced changes, even if the error is caught", () => {
  const failed: boolean[] = []
  defectIn(
    Effect.gen(function* () {
      const steps = yield* makeSteps
      const log = yield* steps.log(journal("/log", Schema.Int))
      const half = steps.run(() => {
        log.append(1)
        throw new Error("half a step")
      })
      for (const each of [half, Effect.sync(() => log.append(2)), steps.until(() => true), steps.run(() => {})])
        failed.push(Exit.isFailure(yield* Effect.exit(each)))
    }),
  )
  expect(failed).toEqual([true, true, true, true])
})
