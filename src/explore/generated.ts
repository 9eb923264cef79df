/** The last step of every generated input, which adapts it to the scenario's fault limits. */
import { addFaults, type Input, limitFault, noLimits, type Scenario, stretched, targetsOf } from "#run"

/** Applies the fault limits. The recovery phase is postponed until the longest fault has ended. */
const withinLimits = (scenario: Scenario, drawn: Input): Input => {
  const { faultLimits: limits = noLimits } = scenario
  const input = stretched(limits, drawn)
  const faults = input.faults.flatMap((fault) => limitFault(limits, fault, input.calmAt) ?? [])
  if (limits.duration === undefined && !limits.excluded.includes("crash")) return { ...input, faults }
  // A node outside the core would crash for good.
  const whole = { ...input, core: targetsOf(scenario, input).nodes }
  return limits.duration === undefined ? { ...whole, faults } : addFaults({ ...whole, faults: [] }, faults)
}

/** Prepares a generated input for its run. */
export const prepared = (scenario: Scenario, drawn: Input): Input => withinLimits(scenario, drawn)
