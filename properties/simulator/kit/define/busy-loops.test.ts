/** Tests the detection of busy loops, which never advance virtual time and would otherwise hang a run. */
import { readFileSync } from "node:fs"
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { client, defineSystem, serve } from "#simulator/kit"
import { defineScenario, firstViolated, type RunResult, run, scenarioOf } from "#simulator/run"

const Digit = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 99 }))
const Desk = RpcGroup.make(Rpc.make("ask", { payload: { n: Digit }, success: Schema.Int }))

const done: readonly string[] = []
const isReady = Effect.sync(() => done.length > 0)

/** Busy-waits that never advance virtual time. */
const waiting = {
  "by yielding": Effect.forever(Effect.yieldNow),
  "by no delay": Effect.forever(Effect.sleep(0)),
  "by trying again at once": Effect.retry(
    Effect.gen(function* () {
      if (!(yield* isReady)) return yield* Effect.fail("not yet")
    }),
    { while: () => true },
  ),
  "by asking": Effect.gen(function* () {
    while (!(yield* isReady)) yield* Effect.yieldNow
  }),
}

/** A system that runs `wait` when it receives the number 42. */
const waits = (wait: Effect.Effect<unknown, string>) =>
  defineSystem({
    name: "desk",
    description: "Clients request numbers.",
    nodes: { desk: serve(Desk, { ask: ({ n }) => (n === 42 ? Effect.as(Effect.orDie(wait), n) : Effect.succeed(n)) }) },
    calls: Desk,
    client: client(Desk, "desk"),
    invariants: {},
  })

const why = (result: RunResult | undefined) => result && firstViolated(result)?.violation?.because

/** Runs the system with one request for 42. */
const requested = (wait: Effect.Effect<unknown, string>): RunResult => {
  const scenario = scenarioOf(waits(wait))
  const operations = [{ id: "o1", client: "c1", at: 0, call: { _tag: "ask", n: 42 } }]
  return run(scenario, { ...scenario.script(1), operations })
}

describe("a node in a busy loop", () => {
  it.each(Object.entries(waiting))("is detected and reported: %s", { tags: "slow" }, (_, wait) => {
    const result = requested(wait)
    expect(why(result)).toMatch(/^desk: is in a busy loop/)
    expect(result).toMatchObject({ outcome: "defect", verdict: "violated" })
    expect(result.events).toBeLessThan(200_000)
  })

  it("is reported with the source line", () => {
    const lines = readFileSync(import.meta.filename, "utf8").split("\n")
    const line = lines.findIndex((each) => each.includes("while (!(yield*")) + 1
    expect(why(requested(waiting["by asking"]))).toContain(`busy-loops.test.ts:${line}:`)
  })

  it("is not reported if the loop terminates", () => {
    const result = requested(Effect.repeat(Effect.yieldNow, { times: 80_000 }))
    expect(result.events).toBeGreaterThan(155_000)
    expect(why(result)).toBeUndefined()
  })

  it("shrinks to the one call that triggers it", { tags: "slow" }, () => {
    const { violation } = shake(scenarioOf(waits(waiting["by yielding"])), { seed: 1, numRuns: 30 })
    expect(violation).toMatchObject({ invariant: "no-busy-loops", input: { faults: [] } })
    expect(violation?.input.operations.map(({ call }) => call)).toEqual([{ _tag: "ask", n: 42 }])
  })

  it("is reported with the other node in the loop", { tags: "slow" }, () => {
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
