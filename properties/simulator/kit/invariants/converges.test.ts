/** What a replica has shown before its restart proves nothing. */
import { expect, it } from "vitest"
import { defineNodeSystem, type ProgramContext } from "#platform/node"
import { outsidePromises } from "#simulator/kernel"
import { converges, type EventuallyOptions } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"

/** Two replicas show the state 7. One crashes, and runs `afterRestart`. */
const resultOf = async (afterRestart: (context: ProgramContext) => unknown, options?: EventuallyOptions) => {
  const program = (context: ProgramContext) => (context.bootstrap ? context.record("state", 7) : afterRestart(context))
  const system = defineNodeSystem({
    name: "replicas",
    description: "Replicas keep a value.",
    nodes: { replica: { count: 2, program } },
    invariants: ({ facts }) => ({ equal: converges("They agree.", facts("state").map(Number), () => true, options) }),
  })
  const script = { calls: [], faults: "crash:replica1@1s+500ms", calmAt: 2000, until: 60_000 }
  const scenario = defineScenario({ system, name: "replicas/script", script })
  const { verdict, invariants } = await outsidePromises(() => run(scenario, scenario.script(1)))
  return { verdict, undecided: invariants[0]?.undecided }
}

it.each([{}, { recoversWithin: 1000 }])(
  "a replica that stays silent neither passes nor fails (%j)",
  async (options) => {
    const undecided = expect.stringContaining("replica1 has shown no state since its restart")
    expect(await resultOf(() => {}, options)).toEqual({ verdict: "unknown", undecided })
  },
)

it("the run waits for a replica that shows its state late", async () => {
  const showsLate = (state: number) => resultOf(({ record }) => void setTimeout(() => record("state", state), 5000))
  expect([await showsLate(7), await showsLate(0)]).toEqual([{ verdict: "holds" }, { verdict: "violated" }])
})
