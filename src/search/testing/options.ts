/** The shapes of the options that the assertions, `run` and `shake` share. */
import { builtInInvariantNames, Is } from "#simulator/kit"
import { type AnySystem, type Scenario, scenarioOf, subjectShape } from "#simulator/run"

/** Throws unless the subject of the function `where` is a system or a scenario. */
export const optionShapesOf = (where: string, subject: Scenario | AnySystem) => {
  const { system } = scenarioOf(Is.argument(where, subjectShape, subject, "the first argument"))
  const names = system.invariants.map(({ name }) => name)
  return {
    design: Is.record(Is.string),
    invariant: Is.oneOf(...names, ...builtInInvariantNames),
    faults: Is.object,
    seed: Is.integer,
    numRuns: Is.atLeast(1),
  }
}
