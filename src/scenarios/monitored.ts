/** Adds monitoring to any scenario: `web/retry-storm+monitoring` is `web/retry-storm` with a dashboard. */
import type { Input, Operation, Scenario, ScenarioPart } from "#run"
import { monitoring } from "#systems/monitoring"
import { defaultTopology } from "#world"

const as = "monitoring"
const queryTags = ["servers", "p99", "log", "slowest"]
/** The target number of dashboard queries in a script, and the bounds of the monitoring interval in microseconds. */
const targetQueries = 60
const [soonest, latest] = [1_000_000, 30_000_000]

/** Returns the scenario with an agent on each node, a collector, and an operator who queries the dashboard. */
export const monitored = (scenario: Scenario): Scenario => {
  const name = `${scenario.name}+${as}`
  const pause = ({ calmAt }: Pick<Input, "calmAt">) =>
    Math.min(latest, Math.max(soonest, Math.round(calmAt / targetQueries / soonest) * soonest))
  const watched = (input: Input): Input => {
    const between = pause(input)
    const queries = Array.from(
      { length: Math.floor(input.calmAt / between) },
      (_, nth): Operation => ({
        id: `${as}-${nth + 1}`,
        client: `${as}.c1`,
        at: (nth + 1) * between,
        call: { _tag: queryTags[nth % queryTags.length] ?? "" },
      }),
    )
    return {
      ...input,
      scenario: name,
      operations: [...input.operations, ...queries],
      core: [...input.core, `${as}.collector`],
    }
  }
  return {
    ...scenario,
    name,
    isListed: false,
    get parts() {
      const interval = pause(scenario.script(1)) / soonest
      const parameters = { servers: 0, clients: 1, keeps: 1000, interval }
      const part: ScenarioPart = { system: monitoring, design: {}, parameters, topology: defaultTopology }
      // Put monitoring right after the first part, because the UI cannot show many parts at once.
      const [first, ...others] = Object.entries(scenario.parts)
      return Object.fromEntries([...(first === undefined ? [] : [first]), [as, part], ...others])
    },
    script: (seed, heldUntil) => watched(scenario.script(seed, heldUntil)),
    inputs: scenario.inputs.map(watched),
  }
}
