/** Scripts that the correct projection passes, and that expose a mutant which random runs miss. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import { projection } from "#systems/projection"

const add = (at: number, nth: number) => ({ at, client: 1, call: { _tag: "add", payment: nth % 4, euros: 5 } })

/** The log is too long for a rebuild within its client's deadline, so only the live view can violate `available`. Writes continue. */
export const writesDuringLongRebuild: Scenario = defineScenario({
  system: projection,
  parameters: { work: 200 },
  script: {
    calls: [every(250, 80, add, 100), { at: 10_000, client: 2, call: { _tag: "rebuild", view: 0 } }],
    calmAt: 20_500,
    until: 60_000,
  },
})
