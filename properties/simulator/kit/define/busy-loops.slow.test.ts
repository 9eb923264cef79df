/** The slow counterpart of busy-loops.test.ts. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { client, defineSystem, serve } from "#simulator/kit"
import { defineScenario, run, scenarioOf } from "#simulator/run"
import { Desk, requested, waiting, waits, why } from "./busy-loops.fixtures.ts"

describe("a node in a busy loop", () => {
  it.each(Object.entries(waiting))("is detected and reported: %s", (_, wait) => {
    const result = requested(wait)
    expect(why(result)).toMatch(/^desk: is in a busy loop/)
    expect(result).toMatchObject({ outcome: "defect", verdict: "violated" })
    expect(result.events).toBeLessThan(200_000)
  })

  it("shrinks to the one call that triggers it", () => {
    const { violation } = shake(scenarioOf(waits(waiting["by yielding"])), { seed: 1, numRuns: 30 })
    expect(violation).toMatchObject({ invariant: "no-busy-loops", input: { faults: [] } })
    expect(violation?.input.operations.map(({ call }) => call)).toEqual([{ _tag: "ask", n: 42 }])
  })

  it("is reported with the other node in the loop", () => {
    const passOn = (other: string) => serve(Desk, { ask: (payload) => Effect.orDie(client(Desk, other).ask(payload)) })
    const scenario = defineScenario({
      system: defineSystem({
        name: "office",
        description: "Two nodes forward a call to each other.",
        nodes: { desk: passOn("counter"), counter: passOn("desk") },
        calls: Desk,
        client: client(Desk, "desk"),
        invariants: {},
      }),
      topology: { local: [0, 0], remote: [0, 0] },
    })
    expect(why(run(scenario, scenario.script(1)))).toMatch(/^desk: is in a busy loop with counter/)
  })
})
