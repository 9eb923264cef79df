/** Applies the `constraints` of systems, such as R + W > N, to the parameter values of an input (its `size`). */
import { Prng } from "#simulator/kernel"
import type { ParameterConstraint, ParameterValues } from "#simulator/kit"
import { inPart } from "../resolve.ts"
import type { Scenario } from "./scenario.ts"

type Parts = Pick<Scenario, "parts">

/** The parameters of all parts by `part.name`, with their ranges and the scenario's own values. */
const rangesOf = ({ parts }: Parts) =>
  Object.entries(parts).flatMap(([as, { system, parameters }]) =>
    Object.entries(system.parameters).map(([name, { min, max, default: fallback }]) => {
      return { as, own: name, name: inPart(as, name), min, max, value: parameters[name] ?? fallback }
    }),
  )

type Range = ReturnType<typeof rangesOf>[number]

/** The constraints of all parts. They name parameters as `part.name`, and take the `size` of an input. */
const constraintsOf = (scenario: Parts): readonly ParameterConstraint[] =>
  Object.entries(scenario.parts).flatMap(([as, { system }]) =>
    (system.constraints ?? []).map((constraint): ParameterConstraint => {
      const ranges = rangesOf(scenario).filter((range) => range.as === as)
      return {
        ...constraint,
        on: constraint.on.map((name) => inPart(as, name)),
        holds: (size) =>
          constraint.holds(Object.fromEntries(ranges.map(({ own, name, value }) => [own, size[name] ?? value]))),
      }
    }),
  )

/** The constraints that these parameter values violate. */
export const unmetConstraints = (scenario: Parts, size: ParameterValues): readonly ParameterConstraint[] =>
  constraintsOf(scenario).filter(({ holds }) => !holds(size))

const maxChoices = 20_000

/**
 * All combinations of values in these ranges, or a fixed sample if there are too many. Their number grows exponentially with the parts of
 * a scenario. The sample has `size` and the scenario's own values, and its other choices change about half of the parameters.
 */
const choicesOf = (ranges: readonly Range[], size: ParameterValues): readonly ParameterValues[] => {
  if (ranges.reduce((count, { min, max }) => count * (max - min + 1), 1) <= maxChoices)
    return ranges.reduce<readonly ParameterValues[]>(
      (all, { name, min, max }) =>
        all.flatMap((values) => Array.from({ length: max - min + 1 }, (_, nth) => ({ ...values, [name]: min + nth }))),
      [{}],
    )
  const prng = new Prng(0)
  const choose = (pick: (range: Range) => number) => Object.fromEntries(ranges.map((each) => [each.name, pick(each)]))
  const current = ({ name, value }: Range) => size[name] ?? value
  const drawn = (range: Range) =>
    prng.chance(0.5) ? current(range) : range.min + prng.below(range.max - range.min + 1)
  return [choose(current), choose(({ value }) => value), ...Array.from({ length: maxChoices }, () => choose(drawn))]
}

/**
 * The best choices for those of the `free` parameters that a constraint is `on`, nearest to `size` first. A best choice is valid, and
 * violates as few constraints as the other parameters allow. The result is empty if no choice is valid.
 */
export const allowedValues = (
  scenario: Parts,
  size: ParameterValues,
  free: readonly string[],
): readonly ParameterValues[] => {
  const constraints = constraintsOf(scenario)
  const ranges = rangesOf(scenario).filter(
    ({ name }) => free.includes(name) && constraints.some(({ on }) => on.includes(name)),
  )
  const valid = choicesOf(ranges, size).flatMap((values) => {
    const unmet = constraints.filter(({ holds }) => !holds({ ...size, ...values }))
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
export const applyConstraints = (scenario: Parts, size: ParameterValues, free: readonly string[]): ParameterValues =>
  unmetConstraints(scenario, size).length === 0 ? size : { ...size, ...allowedValues(scenario, size, free)[0] }
