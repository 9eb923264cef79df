/**
 * The smallest evidence that can be found: of a violated history the beginning that is already impossible, and of that
 * as few operations as are impossible by themselves. What can be left out of it is another matter (`debts.ts`).
 */
import type { Recorded } from "../history.ts"
import { suffixesAfterCuts } from "./cut.ts"
import { type Decision, decide, decideWithoutSearch } from "./decide.ts"
import { illegal, type Model } from "./model.ts"
import { type Partition, partitionOf } from "./part.ts"
import { Dependencies, deadline } from "./prune.ts"

export interface Evidence {
  /** Operations that cannot have happened like that, in the order of their calls. */
  readonly operations: readonly Recorded[]
  /** Others that made what these saw. */
  readonly written: readonly Recorded[]
}

/** Operations, and as much of them as was known at some instant. */
interface Prefix {
  readonly instant: number
  readonly whole: readonly Recorded[]
  readonly known: readonly Recorded[]
}

type Refuted = Extract<Decision, { verdict: "violated" }>

/** More operations are too many to try all subsets of, or to be shown. */
const maxClashSize = 12

/**
 * Finds evidence among the operations of one key, of which it was decided that they are impossible, in about so many
 * steps.
 */
export const evidenceOf = (model: Model, part: Partition, decision: Refuted, steps: number): Evidence => {
  const work = new BudgetedChecker(model, steps)
  // To look for the earliest of all clashes, a long history would have to be judged again and again.
  if ("clash" in decision && decision.clash.length <= maxClashSize && minStepsPerOperation * part.operations.length > steps / decisionsPerBudget) {
    return smallestSubset(work, part.operations, decision.clash)
  }
  // Beginnings are nearly as hard as the whole, and must leave something for the few operations that are to be chosen from.
  const beginning = shortestImpossiblePrefix(new BudgetedChecker(model, Math.max(steps, decisionsPerBudget * decision.steps)), part.operations, decision)
  const clash = clashOf(model, beginning.known)
  if (clash !== undefined && clash.length <= maxClashSize) return smallestSubset(work, beginning.whole, clash)
  const few = deltaDebug(work, beginning.whole, impossibleTail(work, beginning) ?? all(beginning.whole))
  const rest = impossibleSuffix(work, few)
  return { operations: rest === undefined ? few : deltaDebug(work, rest, all(rest)), written: [] }
}

/** What is left of impossible operations from the last instant on at which they may as well begin, if there is one. */
const impossibleSuffix = (work: BudgetedChecker, operations: readonly Recorded[]): readonly Recorded[] | undefined => {
  const { model } = work
  const debts = new Dependencies(model, operations)
  for (const rest of suffixesAfterCuts(model, operations)) {
    const stays = new Set(rest)
    /** Whether it is seen why something was answered so: it owes that to what is left, or to how all things begin. */
    const isSeen = ({ input, outcome }: Recorded, i: number): boolean =>
      debts.of(i).sources.every((creditor) => stays.has(operations[creditor] as Recorded)) ||
      outcome._tag !== "ok" ||
      model.step(model.initial, input, outcome.value) !== illegal
    const isTold = operations.every((operation, i) => !stays.has(operation) || isSeen(operation, i))
    if (isTold && work.isImpossible(rest)) return rest
  }
  return undefined
}

/**
 * How many steps it takes at least to decide on an operation, and into how many decisions the steps must suffice for.
 */
const minStepsPerOperation = 64
const decisionsPerBudget = 16

/** Decisions on parts of a history, as long as there are steps left. */
class BudgetedChecker {
  readonly model: Model
  readonly #steps: number
  #left: number

  constructor(model: Model, steps: number) {
    this.model = model
    this.#steps = steps
    this.#left = steps
  }

  get isExhausted(): boolean {
    return this.#left < 0
  }

  get spent(): number {
    return this.#steps - this.#left
  }

  isImpossible(operations: readonly Recorded[]): boolean {
    if (this.isExhausted) return false
    const { verdict, steps } = decide(this.model, partitionOf(operations), this.#steps / decisionsPerBudget)
    this.#left -= steps + minStepsPerOperation * operations.length
    return verdict === "violated"
  }
}

/** Operations among which those are that are impossible, where that takes no search. */
const clashOf = (model: Model, operations: readonly Recorded[]): readonly number[] | undefined => {
  const judged = decideWithoutSearch(model, partitionOf(operations))
  return judged?.verdict === "violated" ? judged.clash : undefined
}

/** The shortest beginning of a history that is impossible. */
const shortestImpossiblePrefix = (work: BudgetedChecker, operations: readonly Recorded[], decision: Refuted): Prefix => {
  const answered = operations.filter(({ outcome }) => outcome._tag === "ok")
  const instants = Float64Array.from(answered, deadline)
    .sort()
    .filter((instant, i, all) => instant !== all[i - 1])
  const stuck = "clash" in decision ? decision.clash : [decision.stuck]
  const guess = instants.indexOf(Math.max(...stuck.map((i) => deadline(operations[i] as Recorded))))
  let possible = -1
  let impossible = instants.length - 1
  const probe = (next: number): void => {
    if (next <= possible || next >= impossible) return
    if (work.isImpossible(prefixUntil(work.model, operations, instants[next] as number).known)) impossible = next
    else possible = next
  }
  // Mostly that is it.
  probe(guess)
  probe(guess - 1)
  while (possible < impossible - 1 && !work.isExhausted) probe((possible + impossible) >> 1)
  return prefixUntil(work.model, operations, instants[impossible] ?? Number.POSITIVE_INFINITY)
}

/** What was known of a history at some instant. */
const prefixUntil = (model: Model, operations: readonly Recorded[], instant: number): Prefix => {
  const whole: Recorded[] = []
  const known: Recorded[] = []
  const outcome = { _tag: "unknown", reason: "still open" } as const
  for (const operation of operations) {
    if (operation.calledAt > instant) break
    const isOpen = deadline(operation) > instant
    if (isOpen && model.observes?.(operation.input, outcome)) continue
    whole.push(operation)
    known.push(isOpen ? { ...operation, outcome } : operation)
  }
  return { instant, whole, known }
}

const all = (operations: readonly Recorded[]): readonly number[] => [...operations.keys()]

/** Of a beginning, impossible operations among the last, if some are found. */
const impossibleTail = (work: BudgetedChecker, { instant, whole }: Prefix): readonly number[] | undefined => {
  const debts = new Dependencies(work.model, whole)
  const isNeeded = (i: number): boolean => deadline(whole[i] as Recorded) === instant || !debts.isRemovable(i)
  for (let size = 1; size < whole.length && !work.isExhausted; size *= 2) {
    const some = new Set(all(whole).filter((i) => isNeeded(i) || i >= whole.length - size))
    for (const i of some) {
      const { sources, overwrittenBy = i } = debts.of(i)
      for (const creditor of sources) some.add(creditor)
      some.add(overwrittenBy)
    }
    const chosen = [...some].sort((a, b) => a - b)
    if (work.isImpossible(chosen.map((i) => whole[i] as Recorded))) return chosen
  }
  return undefined
}

/**
 * Where a search has got stuck: some operations there that are impossible by themselves, if they are found in so many steps. That spares
 * it to try every order of all that came before. Found or not, it says how many steps that took.
 */
export const impossibleNear = (model: Model, part: Partition, stuck: number, steps: number) => {
  const work = new BudgetedChecker(model, steps)
  const beginning = prefixUntil(model, part.operations, part.deadline[stuck] as number)
  const some = impossibleTail(work, beginning)?.map((i) => beginning.whole[i] as Recorded)
  return { part: some && partitionOf(some, part.key), steps: work.spent }
}

/**
 * As few as can be left of impossible operations, of which these are enough: without any one of them, and what can't
 * stay without it, an order exists.
 */
const deltaDebug = (work: BudgetedChecker, operations: readonly Recorded[], enough: readonly number[]): readonly Recorded[] => {
  const debts = new Dependencies(work.model, operations)
  const debtors = new Map(enough.map((i): [number, number[]] => [i, []]))
  for (const debtor of enough) for (const creditor of debts.of(debtor).sources) debtors.get(creditor)?.push(debtor)
  let left = enough
  for (let size = left.length >> 1, isSmaller = true; (size > 0 || isSmaller) && !work.isExhausted; size >>= 1) {
    const candidates = left.filter((i) => debts.isRemovable(i))
    const step = Math.max(1, size)
    isSmaller = false
    for (let from = 0; from < candidates.length && !work.isExhausted; from += step) {
      const gone = new Set(candidates.slice(from, from + step))
      for (const creditor of gone) for (const debtor of debtors.get(creditor) ?? []) gone.add(debtor)
      const rest = left.filter((i) => !gone.has(i))
      if (rest.length === left.length || !work.isImpossible(rest.map((i) => operations[i] as Recorded))) continue
      left = rest
      isSmaller = true
    }
  }
  return left.map((i) => operations[i] as Recorded)
}

/**
 * The fewest among some operations that are impossible together with all that they may owe something to, and these, and
 * so on.
 */
const smallestSubset = (work: BudgetedChecker, operations: readonly Recorded[], clash: readonly number[]): Evidence => {
  const debts = new Dependencies(work.model, operations)
  const fixed = [...operations.keys()].filter((i) => !debts.isRemovable(i))
  const creditors = (some: readonly number[]): readonly number[] => {
    const all = new Set(some)
    for (const debtor of all) for (const creditor of debts.of(debtor).sources) all.add(creditor)
    // What can't be left out may have done anything until the last of these returned.
    let latest = Number.NEGATIVE_INFINITY
    for (const i of all) {
      const until = deadline(operations[i] as Recorded)
      if (until > latest && until < Number.POSITIVE_INFINITY) latest = until
    }
    for (const i of fixed) if ((operations[i] as Recorded).calledAt <= latest) all.add(i)
    return [...all].sort((a, b) => a - b)
  }
  const together = creditors(clash)
  const candidates = together.length > maxClashSize ? clash.toSorted((a, b) => a - b) : together
  let best = { chosen: candidates, all: together }
  for (let size = 1; size < best.chosen.length; size++) {
    for (const chosen of subsets(candidates, size)) {
      // What was never answered contradicts nothing.
      if (chosen.every((i) => operations[i]?.outcome._tag !== "ok")) continue
      const all = creditors(chosen)
      const isBetter = size < best.chosen.length || all.length < best.all.length
      if (isBetter && work.isImpossible(all.map((i) => operations[i] as Recorded))) best = { chosen, all }
    }
  }
  const those = (some: readonly number[]): readonly Recorded[] => some.map((i) => operations[i] as Recorded)
  return { operations: those(best.chosen), written: those(best.all.filter((i) => !best.chosen.includes(i))) }
}

/** All subsets of a size, in the order of what they are subsets of. */
const subsets = (all: readonly number[], size: number): readonly (readonly number[])[] => {
  const found: (readonly number[])[] = []
  const add = (some: readonly number[], from: number): void => {
    if (some.length === size) found.push(some)
    else for (let i = from; i < all.length; i++) add([...some, all[i] as number], i + 1)
  }
  add([], 0)
  return found
}
