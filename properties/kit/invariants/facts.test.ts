/** Facts: what a node records while several of its fibers run in turns. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { always, client, defineSystem, facts, record, recorder, serve } from "#kit"
import { run, scenarioOf } from "#run"

const Counted = Schema.TaggedStruct("Counted", { count: Schema.Int })
const Counter = RpcGroup.make(Rpc.make("count"))

/** What a node counts and records, each time in a fiber of its own that may have to wait between any two effects. */
const countedBy = (how: "record" | "recorder"): readonly number[] => {
  const seen: number[] = []
  const system = defineSystem({
    name: "counter",
    description: "Counts.",
    nodes: {
      counter: Effect.gen(function* () {
        const tell = yield* recorder
        let count = 0
        const next = Effect.suspend(() => {
          count++
          return how === "record" ? record(Counted, { count }) : Effect.succeed(tell(Counted, { count }))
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
  run(scenario, { ...scenario.story(1), operations: [], strategy: "yield/2" })
  return seen
}

describe("what a node records", () => {
  const inOrder = Array.from({ length: 50 }, (_, nth) => nth + 1)

  it("stands in the order in which it was done, where it is recorded at once", () => {
    expect(countedBy("recorder")).toEqual(inOrder)
  })

  it("may stand in another one, where recording is an effect of its own", () => {
    const counted = countedBy("record")
    expect(counted).not.toEqual(inOrder)
    expect(counted.toSorted((a, b) => a - b)).toEqual(inOrder)
  })
})
