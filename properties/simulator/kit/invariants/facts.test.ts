/** Tests the order of facts that concurrent fibers record. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { always, client, defineSystem, facts, record, recorder, serve } from "#simulator/kit"
import { run, scenarioOf } from "#simulator/run"

const Counted = Schema.TaggedStruct("Counted", { count: Schema.Int })
const Counter = RpcGroup.make(Rpc.make("count"))

/** The counter values in the order in which 50 fibers record them, under a scheduler that preempts between effects. */
const countedBy = (how: "record" | "recorder"): readonly number[] => {
  const seen: number[] = []
  const system = defineSystem({
    name: "counter",
    description: "Counts.",
    nodes: {
      counter: Effect.gen(function* () {
        const recordNow = yield* recorder
        let count = 0
        const next = Effect.suspend(() => {
          count++
          return how === "record" ? record(Counted, { count }) : Effect.succeed(recordNow(Counted, { count }))
        })
        yield* Effect.forEach(Array.from({ length: 50 }), () => Effect.andThen(Effect.yieldNow, next), {
          concurrency: "unbounded",
        })
        return yield* serve(Counter, { count: () => next })
      }),
    },
    calls: Counter,
    client: client(Counter, "counter"),
    invariants: {
      seen: always("It is seen.", ({ on }) => on(facts(Counted), ({ count }) => void seen.push(count))),
    },
  })
  const scenario = scenarioOf(system)
  run(scenario, { ...scenario.script(1), operations: [], strategy: "yield/2" })
  return seen
}

describe("recorded facts", () => {
  const inOrder = Array.from({ length: 50 }, (_, nth) => nth + 1)

  it("are in execution order with the synchronous recorder", () => {
    expect(countedBy("recorder")).toEqual(inOrder)
  })

  it("may be reordered when recording is a separate effect", () => {
    const counted = countedBy("record")
    expect(counted).not.toEqual(inOrder)
    expect(counted.toSorted((a, b) => a - b)).toEqual(inOrder)
  })
})
