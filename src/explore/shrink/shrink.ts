/**
 * Shrinking to one-minimal: the smallest input found that breaks the same invariant for the same reason, of which nothing can be left out.
 *
 * Faults first, then nodes, operations, keys and values, and times last (to round numbers), again and again until nothing
 * gets smaller. Dice are named by their causes, so what is left out re-rolls nothing else.
 */
import type { Input, Scenario } from "#run"
import { halve, makeFamiliar, merge, nameMessages } from "./faults.ts"
import { mergeOperations, simplifyCalls } from "./operations.ts"
import { lowerSize, simplifyRest, trade } from "./parameters.ts"
import { type Patience, Reduction } from "./reduction.ts"
import { cutShort, giveTime, leaveOut, tellTimes } from "./removal.ts"
import { oneFault } from "./single-fault.ts"
import { roundTimes, shiftEarlier } from "./times.ts"

/** An input that breaks an invariant, and why it does, in a sentence. */
export interface Breaking {
  readonly input: Input
  readonly because: string
}

export interface Shrunk extends Breaking {
  /** What was met on the way: a small input that breaks the same invariant for another reason. */
  readonly otherwise?: Breaking
  /** How many smaller inputs were accepted, and how many were played. */
  readonly steps: number
  readonly tried: number
}

export interface ShrinkOptions extends Partial<Patience> {
  /** Whether it does not matter why the invariant breaks. */
  readonly anyReason?: boolean
}

const mostCandidates = 1400
/** How many of them each search for a single fault may play. */
const mostSearched = 400

type Pass = (reduction: Reduction) => void

/** What leaves something out. */
const fewer: readonly Pass[] = [
  cutShort,
  (reduction) => leaveOut(reduction, "faults"),
  tellTimes,
  lowerSize,
  (reduction) => leaveOut(reduction, "operations"),
  cutShort,
  shiftEarlier,
  simplifyRest,
]

/** What puts something simpler in the place of what cannot be left out. */
const simpler: readonly Pass[] = [
  merge,
  mergeOperations,
  trade,
  makeFamiliar,
  nameMessages,
  halve,
  simplifyCalls,
  lowerSize,
  roundTimes,
]

const untilNothingGetsSmaller = (reduction: Reduction, passes: readonly Pass[]): void => {
  for (let before = -1; before !== reduction.steps; ) {
    before = reduction.steps
    for (const pass of passes) pass(reduction)
  }
}

/** Makes an input as small as it gets. */
const reduce = (reduction: Reduction, most: number, input: Input): void => {
  const search = () => reduction.within(mostSearched, () => oneFault(reduction))
  untilNothingGetsSmaller(reduction, fewer)
  // A search, not a step down: what it finds makes most of the other steps needless, and may get smaller again.
  while (search()) untilNothingGetsSmaller(reduction, fewer)
  const all = [...fewer, ...simpler]
  reduction.within(most - reduction.tried - mostSearched, () => untilNothingGetsSmaller(reduction, all))
  while (search()) untilNothingGetsSmaller(reduction, all)
  giveTime(reduction, input)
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
  const { most = mostCandidates, onTry = () => {}, anyReason = false } = options
  const patience = { most, onTry }
  const first = new Reduction(scenario, input, invariant, patience)
  reduce(first, most, input)
  const { smallest, because, steps, tried } = first
  if (anyReason || first.faithful === smallest) return { input: smallest, because, steps, tried }
  // A simpler mistake has taken over on the way. From where it did, only the first one counts.
  const second = new Reduction(scenario, first.faithful, invariant, patience, true)
  reduce(second, most, input)
  return {
    input: second.smallest,
    because: second.because,
    otherwise: { input: smallest, because },
    steps: steps + second.steps,
    tried: tried + second.tried,
  }
}
