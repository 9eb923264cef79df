/** What questions and challenges are measured by. */
import { endedInError, formatInstant, inPart, type RunResult } from "#run"
import type { Measure } from "./lesson.ts"

/**
 * A figure that the run's system measures, under the name that `run` tells it by, or in words of the lesson's own. Whose it is may be
 * left out: `keys moved` is also `4 to 5: keys moved`. Where there is nothing to measure, it is `none`, if that says something.
 */
export const figure =
  (name: string, says?: (value: number) => string, none = Number.NaN): Measure =>
  ({ figures }) => {
    const found = figures.find((each) => each.name === name || each.name.endsWith(`: ${name}`))
    if (found === undefined) return { value: none, says: says?.(none) ?? `${name}: nothing to measure` }
    const { value, unit } = found
    return { value, says: says?.(value) ?? `${name}: ${`${value} ${unit}`.trimEnd()}` }
  }

/** How many times as large one figure is as another. */
export const ratio =
  (over: string, under: string, says: (value: number) => string): Measure =>
  (result) => {
    const value = figure(over)(result).value / figure(under)(result).value
    return { value, says: says(value) }
  }

/** 1 where an invariant is violated, 0 where it is not. */
export const violations =
  (invariant: string): Measure =>
  (result) => {
    const { violation, exercised } = invariantOf(result, invariant)
    const state = exercised === 0 ? "was never checked" : endedInError(result) ? "has no verdict" : "holds"
    return violation === undefined
      ? { value: 0, says: `${invariant} ${state}` }
      : { value: 1, says: `${invariant} is broken at ${formatInstant(violation.at)} ms` }
  }

/** How an invariant fared, by the name that the whole world has for it. */
export const invariantOf = (
  { invariants, scenario }: RunResult,
  invariant: string,
): RunResult["invariants"][number] => {
  const found = invariants.find(({ part, name }) => inPart(part, name) === invariant)
  if (found === undefined) throw new Error(`${scenario.name} makes no invariant ${invariant}.`)
  return found
}
