/** Applies the `constraints` of a system, such as R + W > N, to the parameter values of an input (its `size`). */
import { Prng } from "#simulator/kernel"
import type { ParameterConstraint, ParameterValues } from "#simulator/kit"
import { roundTripIn } from "#simulator/world"
import type { ScenarioSetup } from "./scenario.ts"

/** A parameter that can be set for a scenario. */
export interface SettableParameter {
  readonly name: string
  /** The scenario's own value. */
  readonly value: number
  /** The range, including both ends. */
  readonly min: number
  readonly max: number
}

/** The parameters of a scenario, with the ranges that its system declares. */
export const parametersOf = ({ system, parameters }: ScenarioSetup): readonly SettableParameter[] =>
  Object.entries(system.parameters).map(([name, { min, max, default: fallback }]) => {
    return { name, value: parameters[name] ?? fallback, min, max }
  })

/** The constraints that these parameter values violate. */
export const unmetConstraints = (scenario: ScenarioSetup, size: ParameterValues): readonly ParameterConstraint[] => {
  const values = Object.fromEntries(parametersOf(scenario).map(({ name, value }) => [name, size[name] ?? value]))
  return scenario.system.constraints?.filter(({ holds }) => !holds(values, roundTripIn(scenario.topology))) ?? []
}

const maxChoices = 20_000

/**
 * All combinations of values in these ranges, or a fixed sample if there are too many. The sample has `size` and the scenario's own
 * values, and its other choices change about half of the parameters.
 */
const choicesOf = (ranges: readonly SettableParameter[], size: ParameterValues): readonly ParameterValues[] => {
  if (ranges.reduce((count, { min, max }) => count * (max - min + 1), 1) <= maxChoices)
    return ranges.reduce<readonly ParameterValues[]>(
      (all, { name, min, max }) =>
        all.flatMap((values) => Array.from({ length: max - min + 1 }, (_, nth) => ({ ...values, [name]: min + nth }))),
      [{}],
    )
  const prng = new Prng(0)
  const choose = (pick: (range: SettableParameter) => number) =>
    Object.fromEntries(ranges.map((each) => [each.name, pick(each)]))
  const current = ({ name, value }: SettableParameter) => size[name] ?? value
  const drawn = (range: SettableParameter) =>
    prng.chance(0.5) ? current(range) : range.min + prng.below(range.max - range.min + 1)
  return [choose(current), choose(({ value }) => value), ...Array.from({ length: maxChoices }, () => choose(drawn))]
}

/**
 * The best choices for those of the `free` parameters that a constraint is `on`, nearest to `size` first. A best choice is valid, and
 * violates as few constraints as the other parameters allow. The result is empty if no choice is valid.
 */
export const allowedValues = (
  scenario: ScenarioSetup,
  size: ParameterValues,
  free: readonly string[],
): readonly ParameterValues[] => {
  const { constraints = [] } = scenario.system
  const ranges = parametersOf(scenario).filter(
    ({ name }) => free.includes(name) && constraints.some(({ on }) => on.includes(name)),
  )
  const valid = choicesOf(ranges, size).flatMap((values) => {
    const unmet = unmetConstraints(scenario, { ...size, ...values })
    if (unmet.some(({ otherwise }) => otherwise === undefined)) return []
    // Squares favour small changes of several parameters over a large change of one.
    const distance = ranges.reduce(
      (sum, { name, value }) => sum + ((values[name] ?? 0) - (size[name] ?? value)) ** 2,
      0,
    )
    return { values, unmet: unmet.length, distance }
  })
  const fewest = Math.min(...valid.map(({ unmet }) => unmet))
  return valid
    .filter(({ unmet }) => unmet === fewest)
    .sort((a, b) => a.distance - b.distance)
    .map(({ values }) => values)
}

/** Changes the `free` parameters of `size` as little as possible, so that it meets as many constraints as possible. */
export const applyConstraints = (
  scenario: ScenarioSetup,
  size: ParameterValues,
  free: readonly string[],
): ParameterValues =>
  unmetConstraints(scenario, size).length === 0 ? size : { ...size, ...allowedValues(scenario, size, free)[0] }
