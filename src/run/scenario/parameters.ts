/** Variations of a scenario for one search: fixed parameters, and limits on faults. */
import * as Result from "effect/Result"
import type { ParameterValues } from "#kit"
import { drawValues } from "../draw.ts"
import { checkFault, closestName, formatFault, quote } from "../input/fault-syntax.ts"
import type { Input } from "../input/input.ts"
import { inPart, resolveParts, targetsOf, validateDesignAndSize } from "../resolve.ts"
import { applyConstraints, unmetConstraints } from "./constraints.ts"
import { combineLimits, type FaultLimits, noLimits } from "./fault-limits.ts"
import type { Scenario } from "./scenario.ts"
import { normaliseInput, StormArbitrary } from "./storm.ts"

/** A parameter that can be set for a scenario. */
export interface SettableParameter {
  /** `part.parameter` if there are several parts. */
  readonly name: string
  /** The scenario's own value. */
  readonly value: number
  /** The range, including both ends. */
  readonly min: number
  readonly max: number
}

/**
 * Applies the scenario's fixed parameters to an input. Added nodes join `core` (the nodes that are healed), and removed nodes leave it.
 * The input's other parameters follow if a constraint requires that.
 */
export const resizeInput = (scenario: Scenario, input: Input, fixed = scenario.fixed): Input => {
  if (fixed === undefined) return input
  const free = Object.keys(input.size).filter((name) => !Object.hasOwn(fixed, name))
  const next = { ...input, size: applyConstraints(scenario, { ...input.size, ...fixed }, free) }
  const before = targetsOf(scenario, input).nodes
  const core = targetsOf(scenario, next).nodes.filter((id) => input.core.includes(id) || !before.includes(id))
  return { ...next, core }
}

/** Describes anything that the script refers to but that does not exist with these parameter values. */
const missingAt = (scenario: Scenario, script: Input, size: ParameterValues): string | undefined => {
  const targets = targetsOf(scenario, { ...script, size: { ...script.size, ...size } })
  const client = script.operations.find(({ client }) => !targets.clients.includes(client))?.client
  if (client !== undefined) return `client ${client}`
  const fault = script.faults.find((each) => checkFault(each, targets) !== undefined)
  return fault && `the fault ${formatFault(fault)}`
}

/** The values for a script: the fixed ones, and those that a constraint then requires of the parameters that random runs vary. */
const withRequiredValues = (scenario: Scenario, fixed: ParameterValues): ParameterValues => {
  if (unmetConstraints(scenario, fixed).length === 0) return fixed
  const varied = drawValues(scenario.inputs, { seed: 1, numRuns: 1 }).flatMap(({ size }) => Object.keys(size))
  const free = varied.filter((name) => !Object.hasOwn(fixed, name))
  return applyConstraints(scenario, fixed, free)
}

/** The parameters of a scenario, with the ranges that its systems declare. */
export const parametersOf = (scenario: Scenario): readonly SettableParameter[] =>
  resolveParts(scenario, { design: {}, size: {} }).flatMap(({ as, system, parameters }) =>
    Object.entries(system.parameters).map(([name, { min, max }]) => ({
      name: inPart(as, name),
      value: parameters[name] ?? min,
      min,
      max,
    })),
  )

/** The valid names and ranges, for an error message. */
export const describeRanges = (scenario: Scenario): string => {
  const ranges = parametersOf(scenario).map(({ name, min, max }) => `${name} (${min} to ${max})`)
  return `${scenario.name} has ${ranges.length === 0 ? "no parameters" : ranges.join(", ")}`
}

/**
 * The scenario with some parameters fixed, or one line that says why a name or a value is refused. Its inputs carry the values in `size`,
 * so their tokens replay on the original scenario.
 *
 * @example withParameters(failover, { nodes: 5 })
 */
export const withParameters = (scenario: Scenario, fixed: ParameterValues = {}): Result.Result<Scenario, string> => {
  if (Object.keys(fixed).length === 0) return Result.succeed(scenario)
  const known = parametersOf(scenario)
  const valid = describeRanges(scenario)
  for (const [name, value] of Object.entries(fixed)) {
    const parameter = known.find((each) => each.name === name)
    if (parameter === undefined) {
      const suggestion = closestName(
        name,
        known.map((each) => each.name),
      )
      return Result.fail(
        `unknown parameter ${quote(name)}; ${suggestion ? `did you mean ${suggestion}? ` : ""}${valid}`,
      )
    }
    if (value < parameter.min || value > parameter.max) return Result.fail(`${name}=${value} is out of range; ${valid}`)
  }
  const script = scenario.script(1)
  const scripted = withRequiredValues(scenario, fixed)
  const invalid = validateDesignAndSize(scenario, { ...script, size: { ...script.size, ...scripted } })
  if (invalid !== undefined) return Result.fail(invalid)
  const missing = missingAt(scenario, script, fixed)
  if (missing !== undefined) {
    const lowered = known.filter(({ name, value }) => (fixed[name] ?? value) < value)
    const { name, value } = lowered.find(
      (each) => !missingAt(scenario, script, { ...fixed, [each.name]: each.value }),
    ) ??
      lowered[0] ?? { name: Object.keys(fixed)[0] ?? "", value: 0 }
    let minimum = (fixed[name] ?? value) + 1
    while (minimum < value && missingAt(scenario, script, { ...fixed, [name]: minimum })) minimum++
    return Result.fail(
      `${name}=${fixed[name]} is too small for ${scenario.name}, whose script has ${missing}; use ${name}=${minimum} or more`,
    )
  }
  const { inputs } = scenario
  return Result.succeed({
    ...scenario,
    fixed,
    script: (seed, heldUntil) => resizeInput(scenario, scenario.script(seed, heldUntil), scripted),
    inputs: (inputs instanceof StormArbitrary ? inputs.with({ fixed }) : inputs).map((input: Input) =>
      normaliseInput(scenario, resizeInput(scenario, input, fixed)),
    ),
  })
}

/** The scenario for a search with its own limits on faults. */
export const withFaultLimits = (scenario: Scenario, limits: FaultLimits | undefined): Scenario => {
  if (limits === undefined) return scenario
  const { inputs } = scenario
  const faultLimits = combineLimits(scenario.faultLimits ?? noLimits, limits)
  return {
    ...scenario,
    faultLimits,
    inputs: inputs instanceof StormArbitrary ? inputs.with({ faultLimits }) : inputs,
  }
}
