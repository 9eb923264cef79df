/** The library's `run`. A user may have written its input by hand, so it validates the input first. */
import { DefinitionError } from "#kit"
import { type Input, type RunOptions, type RunResult, run as runValid, type Scenario, validateInput } from "#run"

/**
 * Runs an input to its end, synchronously. The same input always gives the same trace. A violation is part of the
 * result. `run` throws if an invariant throws, or if the input names an unknown design, parameter, node or client.
 * A system of plain Node programs can run only in a callback of the event loop, such as that of `setImmediate`. At the top level of a
 * module or after an `await`, `run` throws an error that says so.
 *
 * @example
 * const scenario = scenarioOf(system)
 * const { verdict, digest } = run(scenario, scenario.script(1))
 */
export const run = (scenario: Scenario, input: Input, options: RunOptions = {}): RunResult => {
  const wrong = validateInput(scenario, input)
  if (wrong !== undefined) throw new DefinitionError(`${scenario.name}: ${wrong}`)
  return runValid(scenario, input, options)
}
