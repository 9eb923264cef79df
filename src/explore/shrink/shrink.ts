/**
 * Shrinking to one-minimal: the smallest input found that breaks the same invariant for the same reason, of which nothing can be left out.
 *
 * Faults first, then nodes, operations, keys and values, and times last (to round numbers), again and again until nothing
 * gets smaller. Dice are named by their causes, so what is left out re-rolls nothing else.
 */
import type { Input, Scenario } from "#run"
import { halveDurations, simplifyFaults, mergeFaults, replaceRatesWithMessages } from "./faults.ts"
import { mergeOperations, simplifyCalls } from "./operations.ts"
import { lowerSize, simplifyRest, tradeForParameters } from "./parameters.ts"
import { type ShrinkBudget, Reduction } from "./reduction.ts"
import { truncateAtViolation, restoreRecovery, removeUnneeded, useActualCallTimes } from "./removal.ts"
import { findSingleFault } from "./single-fault.ts"
import { roundTimes, shiftEarlier } from "./times.ts"

/** An input that breaks an invariant, and why it does, in a sentence. */
export interface Counterexample {
  readonly input: Input
  readonly because: string
}

export interface Shrunk extends Counterexample {
  /** What was met on the way: a small input that breaks the same invariant for another reason. */
  readonly otherwise?: Counterexample
  /** How many smaller inputs were accepted, and how many were played. */
  readonly steps: number
  readonly tried: number
}

export interface ShrinkOptions extends Partial<ShrinkBudget> {
  /** Whether it does not matter why the invariant breaks. */
  readonly anyReason?: boolean
}

const defaultMaxCandidates = 1400
/** How many of them each search for a single fault may play. */
const maxSearchCandidates = 400

type Pass = (reduction: Reduction) => void

/** What leaves something out. */
const removalPasses: readonly Pass[] = [
  truncateAtViolation,
  (reduction) => removeUnneeded(reduction, "faults"),
  useActualCallTimes,
  lowerSize,
  (reduction) => removeUnneeded(reduction, "operations"),
  truncateAtViolation,
  shiftEarlier,
  simplifyRest,
]

/** What puts something simpler in the place of what cannot be left out. */
const simplificationPasses: readonly Pass[] = [
  mergeFaults,
  mergeOperations,
  tradeForParameters,
  simplifyFaults,
  replaceRatesWithMessages,
  halveDurations,
  simplifyCalls,
  lowerSize,
  roundTimes,
]

const runToFixpoint = (reduction: Reduction, passes: readonly Pass[]): void => {
  for (let before = -1; before !== reduction.steps; ) {
    before = reduction.steps
    for (const pass of passes) pass(reduction)
  }
}

/** Makes an input as small as it gets. */
const reduce = (reduction: Reduction, most: number, input: Input): void => {
  const search = () => reduction.within(maxSearchCandidates, () => findSingleFault(reduction))
  runToFixpoint(reduction, removalPasses)
  // A search, not a step down: what it finds makes most of the other steps needless, and may get smaller again.
  while (search()) runToFixpoint(reduction, removalPasses)
  const all = [...removalPasses, ...simplificationPasses]
  reduction.within(most - reduction.tried - maxSearchCandidates, () => runToFixpoint(reduction, all))
  while (search()) runToFixpoint(reduction, all)
  restoreRecovery(reduction, input)
}

/**
 * Shrinks an input that violates an invariant to a minimal counterexample.
 *
 * @param input An input whose run violates `invariant`.
 * @param invariant The invariant's name, or `part.name` in a scenario with several systems.
 * @returns The smallest input that was found, with the numbers of accepted (`steps`) and tried candidates.
 * @example
 * const { input } = shrink(scenario, counterexample, "linearizable")
 */
export const shrink = (scenario: Scenario, input: Input, invariant: string, options: ShrinkOptions = {}): Shrunk => {
  const { most = defaultMaxCandidates, onTry = () => {}, anyReason = false } = options
  const patience = { most, onTry }
  const first = new Reduction(scenario, input, invariant, patience)
  reduce(first, most, input)
  const { smallest, because, steps, tried } = first
  if (anyReason || first.smallestWithSameReason === smallest) return { input: smallest, because, steps, tried }
  // A simpler mistake has taken over on the way. From where it did, only the first one counts.
  const second = new Reduction(scenario, first.smallestWithSameReason, invariant, patience, true)
  reduce(second, most, input)
  return {
    input: second.smallest,
    because: second.because,
    otherwise: { input: smallest, because },
    steps: steps + second.steps,
    tried: tried + second.tried,
  }
}
