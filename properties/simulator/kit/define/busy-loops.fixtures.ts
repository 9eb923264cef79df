/** Fixtures for busy-loops.test.ts and busy-loops.slow.test.ts. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, serve } from "#simulator/kit"
import { firstViolated, type RunResult, run, scenarioOf } from "#simulator/run"

const Digit = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 99 }))
export const Desk = RpcGroup.make(Rpc.make("ask", { payload: { n: Digit }, success: Schema.Int }))

const done: readonly string[] = []
const isReady = Effect.sync(() => done.length > 0)

/** Busy-waits that never advance virtual time. */
export const waiting = {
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
export const waits = (wait: Effect.Effect<unknown, string>) =>
  defineSystem({
    name: "desk",
    description: "Clients request numbers.",
    nodes: { desk: serve(Desk, { ask: ({ n }) => (n === 42 ? Effect.as(Effect.orDie(wait), n) : Effect.succeed(n)) }) },
    calls: Desk,
    client: client(Desk, "desk"),
    invariants: {},
  })

export const why = (result: RunResult | undefined) => result && firstViolated(result)?.violation?.because

/** Runs the system with one request for 42. */
export const requested = (wait: Effect.Effect<unknown, string>): RunResult => {
  const scenario = scenarioOf(waits(wait))
  const operations = [{ id: "o1", client: "c1", at: 0, call: { _tag: "ask", n: 42 } }]
  return run(scenario, { ...scenario.script(1), operations })
}
