/** `workEnds` allows any finite number of repetitions, and no endless loop. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { client, defineSystem, serve, workEnds } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { runs } from "../../support/thorough/scale.ts"

const Api = RpcGroup.make(Rpc.make("job"), Rpc.make("ping"))

/** A sender repeats a job for `millis`, and then sends pings forever. The faults stop after 8 s. */
const verdictOf = (pause: number, millis: number, core = ["sender", "receiver"], isLoad = false) => {
  const { job, ping } = client(Api, "receiver")
  const sender = Effect.gen(function* () {
    for (let elapsed = 0; ; elapsed += pause) {
      yield* Effect.sleep(pause)
      yield* Effect.ignore(elapsed <= millis ? job() : ping())
    }
  })
  const system = defineSystem({
    name: "repeater",
    description: "A sender repeats a request.",
    nodes: { sender, receiver: serve(Api, { job: () => Effect.void, ping: () => Effect.void }) },
    invariants: {
      "work-ends": workEnds(
        ({ _tag }) => _tag === "ping",
        () => isLoad,
      ),
    },
    tolerates: { absent: 1 },
  })
  const scenario = defineScenario({ system, script: { calls: [], calmAt: 8000, until: 30_000 } })
  return run(scenario, { ...scenario.script(1), core }, { keep: "nothing" }).verdict
}

const pause = fc.integer({ min: 100, max: 2500 })

it("allows a request that stops repeating, even long after the faults", () =>
  fc.assert(
    fc.property(pause, fc.nat(20_000), (pause, millis) => verdictOf(pause, millis) === "holds"),
    { numRuns: runs(10), examples: [[100, 20_000]] },
  ))

it("is violated by a request that repeats forever", () =>
  fc.assert(
    fc.property(pause, (pause) => verdictOf(pause, Number.POSITIVE_INFINITY) === "violated"),
    { numRuns: runs(10) },
  ))

it.each([
  [3, "violated"],
  [15, "holds"],
])("gives endless polls with pauses of %i ms the verdict %s", (pause, verdict) => {
  expect(verdictOf(pause, 0)).toBe(verdict)
})

it("allows a workload at any rate", () => {
  expect(verdictOf(3, Number.POSITIVE_INFINITY, undefined, true)).not.toBe("violated")
})

it("allows endless retries to a node that stays down", () => {
  expect(verdictOf(500, Number.POSITIVE_INFINITY, ["sender"])).toBe("holds")
})
