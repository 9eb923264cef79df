/**
 * Shrinks a counterexample until it is 1-minimal: no single fault or operation can be removed. The invariant and the
 * reason stay the same.
 *
 * The passes reduce faults, parameters, operations, values and times, and repeat until none makes progress. Random
 * draws are keyed by their cause, so a removal does not change unrelated draws.
 */
import { type Input, type Scenario, usesTcp } from "#run"
import { removeAndAimAgain } from "./aim.ts"
import { alignLateMessages, mergeDelays } from "./delays.ts"
import { halveDurations, mergeFaults, replaceRatesWithMessages, simplifyFaults } from "./faults.ts"
import { mergeOperations, raceTwoOperations, removeOperationPairs, shortenCalls, simplifyCalls } from "./operations.ts"
import { lowerSize, simplifyRest, tradeForParameters } from "./parameters.ts"
import { type Pass, Reduction, type ShrinkBudget } from "./reduction.ts"
import { removeUnneeded, restoreRecovery, truncateAtViolation, useActualCallTimes } from "./removal.ts"
import { findSingleFault } from "./single-fault.ts"
import { roundTimes, shiftEarlier } from "./times.ts"

/** An input that violates an invariant, with the explanation of the violation. */
export interface Counterexample {
  readonly input: Input
  readonly because: string
}

/** The result of `shrink`: the smallest `input` that was found. */
export interface Shrunk extends Counterexample {
  /** A small input that violates the same invariant for a different reason, if one was found. */
  readonly otherwise?: Counterexample
  /** How many candidates were accepted, and how many were tried. */
  readonly steps: number
  readonly tried: number
}

export interface ShrinkOptions extends Partial<ShrinkBudget> {
  /** Allows the reason for the violation to change. */
  readonly anyReason?: boolean
}

const defaultMaxCandidates = 1400
/** The maximum number of candidates for each search for a single fault. */
const maxSearchCandidates = 400

const removeFaults: Pass = (reduction) => removeUnneeded(reduction, "faults")
const removeOperations: Pass = (reduction) => removeUnneeded(reduction, "operations")

/** The passes that remove something. */
const removalPasses: readonly Pass[] = [
  truncateAtViolation,
  removeFaults,
  mergeDelays,
  useActualCallTimes,
  lowerSize,
  removeAndAimAgain,
  removeOperations,
  truncateAtViolation,
  shiftEarlier,
  simplifyRest,
]

/** The passes that simplify what cannot be removed. */
const simplificationPasses: readonly Pass[] = [
  raceTwoOperations,
  removeOperationPairs,
  mergeFaults,
  mergeOperations,
  tradeForParameters,
  simplifyFaults,
  replaceRatesWithMessages,
  halveDurations,
  shortenCalls,
  simplifyCalls,
  lowerSize,
  roundTimes,
  alignLateMessages,
]

const runToFixpoint = (reduction: Reduction, passes: readonly Pass[]): void => {
  for (let before = -1; before !== reduction.steps; ) {
    before = reduction.steps
    reduction.apply(passes)
  }
}

/** An input with more faults and operations than this may be a poor local minimum. */
const fewLines = 7

const linesOf = ({ faults, operations }: Input): number => faults.length + operations.length

/**
 * Starts again from the original input, removes operations before faults, and keeps the smaller result. Removing faults first can
 * leave many calls whose timing happens to do the work of one fault.
 */
const retryOperationsFirst = (reduction: Reduction, input: Input): void => {
  const first = reduction.smallest
  if (linesOf(first) <= fewLines || first.faults.length === input.faults.length || !reduction.hasBudget) return
  reduction.asOneStep(() => {
    reduction.tryCandidate(input, "whatever it takes")
    runToFixpoint(reduction, [truncateAtViolation, useActualCallTimes, removeOperations])
    runToFixpoint(reduction, removalPasses)
    if (linesOf(reduction.smallest) >= linesOf(first)) reduction.tryCandidate(first, "whatever it takes")
  })
}

/** Applies all passes within a budget of `max` candidates. */
const reduce = (reduction: Reduction, max: number, input: Input): void => {
  const search = (): boolean => {
    const before = reduction.steps
    reduction.within(maxSearchCandidates, () => reduction.apply([findSingleFault]))
    return reduction.steps > before
  }
  runToFixpoint(reduction, removalPasses)
  retryOperationsFirst(reduction, input)
  // Search for a single fault early, because finding one makes most other passes unnecessary.
  while (search()) runToFixpoint(reduction, removalPasses)
  // Each rounded time would start another round of all passes. Runs of real programs are too slow for that, so their times are rounded once.
  const last = usesTcp(reduction.scenario) ? [roundTimes, alignLateMessages] : []
  const all = [...removalPasses, ...simplificationPasses].filter((pass) => !last.includes(pass))
  reduction.within(max - reduction.tried - maxSearchCandidates, () => runToFixpoint(reduction, all))
  while (search()) runToFixpoint(reduction, all)
  const unrounded = reduction.steps
  reduction.apply(last)
  if (reduction.steps > unrounded) runToFixpoint(reduction, [removeFaults, removeOperations, truncateAtViolation])
  restoreRecovery(reduction, input)
}

/**
 * Shrinks an input that violates an invariant to a minimal counterexample. `invariant` is the invariant's name, or
 * `part.name` in a scenario with several systems.
 *
 * @example
 * const { input } = shrink(scenarioOf(system), failingInput, "linearizable")
 */
export const shrink = (scenario: Scenario, input: Input, invariant: string, options: ShrinkOptions = {}): Shrunk => {
  const { maxCandidates = defaultMaxCandidates, onTry = () => {}, anyReason = false } = options
  const budget = { ...options, maxCandidates, onTry }
  const first = new Reduction(scenario, input, invariant, budget)
  reduce(first, maxCandidates, input)
  const { smallest, because, steps, tried } = first
  if (anyReason || first.smallestWithSameReason === smallest) return { input: smallest, because, steps, tried }
  // Shrinking ended at a different, simpler bug. Resume from the last input with the original reason, and preserve that
  // reason.
  const second = new Reduction(scenario, first.smallestWithSameReason, invariant, budget, true)
  reduce(second, maxCandidates, input)
  return {
    input: second.smallest,
    because: second.because,
    otherwise: { input: smallest, because },
    steps: steps + second.steps,
    tried: tried + second.tried,
  }
}
