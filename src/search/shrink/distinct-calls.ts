/**
 * The last step of shrinking. The passes give every call its simplest value, so two writes often end up with the same one, and a reader
 * cannot see which of them a read has returned. This step makes such calls differ again.
 *
 * A pass that refused to make calls equal could get stuck at more calls or faults. This step changes only values, so it cannot.
 */
import * as Predicate from "effect/Predicate"
import type * as fc from "fast-check"
import { type Input, type Operation, resolveSetup } from "#simulator/run"
import { deepEqual } from "#simulator/util"
import { removeUnneeded } from "./delta-debugging.ts"
import type { ShrinkState } from "./shrink-state.ts"

type Call = Operation["call"]

/** More operations than this are a load, in which a reader follows no single value. */
const maxOperations = 12

/** The copies of a value in which one field, at any depth, is replaced by that of `other`. */
const withOneFieldOf = (value: unknown, other: unknown): readonly unknown[] => {
  if (deepEqual(value, other)) return []
  if (!Predicate.isObject(value) || !Predicate.isObject(other)) return [other]
  if (value._tag !== other._tag) return []
  return Object.keys(value).flatMap((name) =>
    withOneFieldOf(value[name], other[name]).map((field) => ({ ...value, [name]: field })),
  )
}

/** Shrinks a value for as long as it stays allowed. That needs no run. */
const simplest = (arbitrary: fc.Arbitrary<unknown>, value: unknown, isAllowed: (each: unknown) => boolean): unknown => {
  for (const { value: simpler } of arbitrary.shrink(value, undefined))
    if (isAllowed(simpler)) return simplest(arbitrary, simpler, isAllowed)
  return value
}

/** Whole numbers, and tenths and hundredths for a narrow range. */
const scales = [1, 10, 100]

/** The multiples of `1 / scale` near a number, first upwards and then downwards. */
const roundNumbersNear = (number: number, scale: number): readonly number[] => {
  const upwards = Array.from({ length: maxOperations + 1 }, (_, nth) => nth)
  const offsets = [...upwards, ...upwards.slice(1).map((offset) => -offset)]
  return offsets.map((offset) => (Math.round(number * scale) + offset) / scale)
}

/** The copies of a value in which one fraction or -0, at any depth, is replaced by a round number. */
const withOneRoundNumber = (value: unknown, scale: number): readonly unknown[] => {
  if (typeof value === "number")
    return Number.isInteger(value) && !Object.is(value, -0) ? [] : roundNumbersNear(value, scale)
  if (Array.isArray(value))
    return value.flatMap((item, nth) => withOneRoundNumber(item, scale).map((each) => value.with(nth, each)))
  if (!Predicate.isObject(value)) return []
  return Object.keys(value).flatMap((name) =>
    withOneRoundNumber(value[name], scale).map((field) => ({ ...value, [name]: field })),
  )
}

/** Simple calls that differ from `call` in one field, and equal no call of the smallest input. They derive from the `originals`. */
const alternativesTo = (state: ShrinkState, call: Call, originals: readonly Call[]): readonly Call[] => {
  const { system, parameters } = resolveSetup(state.scenario, state.smallest)
  const arbitrary: fc.Arbitrary<unknown> = system.calls(parameters)
  const isAlternative = (other: unknown) =>
    withOneFieldOf(call, other).length === 1 &&
    arbitrary.canShrinkWithoutContext(other) &&
    !state.smallest.operations.some((each) => deepEqual(each.call, other))
  const alternatives = originals
    .flatMap((original) => withOneFieldOf(call, original))
    .filter(isAlternative)
    .map((each) => simplest(arbitrary, each, isAlternative))
    // The simplest double that differs from 0 is 5e-324 or -0, where a reader expects 1. The violation may need a smaller number.
    .flatMap((each) => [...scales.flatMap((scale) => withOneRoundNumber(each, scale).find(isAlternative) ?? []), each])
  return [...new Map(alternatives.map((each) => [JSON.stringify(each), each as Call])).values()]
}

/** Changes each call that equals an earlier one, if the violation and its reason remain. `original` is the input before shrinking. */
export const distinguishCalls = (state: ShrinkState, original: Input): void => {
  const before = state.smallest
  if (before.operations.length > maxOperations) return
  state.keepReason()
  for (const [nth, operation] of before.operations.entries()) {
    const { operations } = state.smallest
    const twin = operations.slice(0, nth).find(({ call }) => deepEqual(call, operation.call))
    if (twin === undefined) continue
    const own = original.operations.filter(({ id }) => id === operation.id || id === twin.id)
    // Calls that a variation has added have no originals of their own.
    const originals = (own.length > 0 ? own : original.operations.slice(0, maxOperations)).map(({ call }) => call)
    for (const call of alternativesTo(state, operation.call, originals)) {
      const changed = { ...state.smallest, operations: operations.with(nth, { ...operation, call }) }
      if (state.isStopped || state.restartFrom(changed)) break
    }
  }
  // An operation or a fault may have been needed only because two values were equal.
  if (state.smallest === before) return
  for (const list of ["faults", "operations"] as const) removeUnneeded(state, list, "whatever it takes")
}
