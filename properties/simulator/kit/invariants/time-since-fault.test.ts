/** Only a fault that has happened excuses anything. */
import { Effect, Schema } from "effect"
import { always, defineScenario, defineSystem, facts, record, run } from "snowglobe"
import { expect, it } from "vitest"
import { timeSinceFault } from "#simulator/kit"

const Tick = Schema.TaggedStruct("Tick", {})
const never = Number.POSITIVE_INFINITY

// The recovery phase begins at 1,000 ms, between the two samples.
it.for([
  { faults: "", core: ["a", "b"], expected: [never, never] },
  { faults: "pause:b@100+100", core: ["a", "b"], expected: [400, 1000] },
  { faults: "bounce:b@700", core: ["a", "b"], expected: [never, 500] },
  { faults: "pause:b@100", core: ["a", "b"], expected: [0, 200] },
  { faults: "", core: ["a"], expected: [never, 200] },
])(
  "with the faults $faults and the core $core, the times at 600 ms and 1,200 ms are $expected",
  ({ faults, core, expected }) => {
    const samples: number[] = []
    const sampler = always("It takes a sample at each tick.", (watch) => {
      const sinceFault = timeSinceFault(watch)
      watch.on(facts(Tick), () => void samples.push(sinceFault()))
    })
    const nodes = { a: Effect.forever(Effect.delay(record(Tick, {}), 600)), b: Effect.void }
    const system = defineSystem({ name: "ticks", description: "A node ticks.", nodes, invariants: { sampler } })
    const scenario = defineScenario({ system, script: { calls: [], faults, calmAt: 1000, until: 1500 } })
    run(scenario, { ...scenario.script(1), core, minEnd: 1_500_000 })
    expect(samples.slice(0, 2)).toEqual(expected)
  },
)
