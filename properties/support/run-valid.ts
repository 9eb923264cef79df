import { checkFault, type Input, run, type Scenario, targetsOf } from "#simulator/run"

/** Returns a hand-written input, or throws as `simulate` does. A fault that names a missing node would never fire, and its test would prove nothing. */
export const withValidFaults = (scenario: Scenario, input: Input): Input => {
  const targets = targetsOf(scenario, input)
  for (const fault of input.faults) {
    const error = checkFault(fault, targets)
    if (error !== undefined) throw new Error(error)
  }
  return input
}

/** `run` for a test helper that takes a script. */
export const runValid: typeof run = (scenario, input, options) =>
  run(scenario, withValidFaults(scenario, input), options)
