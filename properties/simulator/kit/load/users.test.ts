/** Tests the circuit breaker and the retry budget of the load generator. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { type Cohort, defineSystem, monotonicClock, recoversUnderLoad, users } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { runScript, verdictOf } from "../helpers.ts"
import { serviceOf } from "./service.ts"

/**
 * The time and size of each cohort at 1,000 requests per second, if all requests fail for the first `silent` seconds.
 */
const cohortsSent = (silent: number) => {
  const requested: (readonly [second: number, size: number])[] = []
  const program = Effect.gen(function* () {
    const now = yield* monotonicClock
    const start = now()
    const send = Effect.fnUntraced(function* ({ size, timeout }: Cohort) {
      const second = (now() - start) / 1000
      requested.push([second, size])
      yield* Effect.sleep(timeout)
      return { inTime: second < silent ? 0 : size, took: [] }
    })
    return yield* users({ rate: 1000, retry: "circuit-breaker", send })
  })
  const system = defineSystem({
    name: "silence",
    description: "The first requests all fail.",
    nodes: { users: program },
    calls: RpcGroup.make(Rpc.make("nothing")),
    client: { nothing: () => Effect.void },
    invariants: { recovers: recoversUnderLoad },
  })
  const scenario = defineScenario({ system, script: { calls: [], calmAt: 8000, until: 8000 } })
  run(scenario, scenario.script(1), { keep: "nothing", digest: false })
  return requested
}

it("a circuit breaker sends one probe, and closes when the probe succeeds", () => {
  const requested = cohortsSent(5)
  // The breaker opens at 1, 3 and 5 s, when the requests time out.
  expect(requested.filter(([second]) => second >= 1 && second < 7)).toEqual([2, 4, 6].map((second) => [second, 1]))
  expect(requested.filter(([second]) => second >= 7)[0]).toEqual([7, 50])
})

it.each([
  ["budget", "holds"],
  ["immediate", "violated"],
] as const)("with the policy %s and an outage of the users themselves, the limit on retries %s", (retry, verdict) => {
  const system = serviceOf({ workers: 10, work: 5, retry, rate: 500, slice: 50 })
  const outages = fc.tuple(fc.constantFrom("pause", "crash"), fc.integer({ min: 8000, max: 12_000 }))
  const property = fc.property(outages, ([kind, millis]) => {
    // The server is lost when the budget is full, and the users spend it just before their own outage.
    const faults = `isolate:server@10s+20s,${kind}:users@11.5s+${millis}`
    expect(verdictOf(runScript(system, { faults, calmAt: 30_000 }), "budget")).toBe(verdict)
  })
  return fc.assert(property, { numRuns: 3, examples: [[["pause", 10_000]], [["crash", 9500]]] })
})
