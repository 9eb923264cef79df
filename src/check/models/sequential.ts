/**
 * Checks sequential consistency (Lamport, 1979): one order of all operations respects session order, and each read
 * returns the latest write to its key.
 *
 * The problem is NP-complete (Gibbons & Korach, 1997), so the check has two phases. First it adds the constraints that
 * the reads force, up to a fixed point, and a cycle is a violation. Then it searches the orders that respect those
 * constraints.
 */
import type { AccessHistory } from "./access.ts"
import { checkThinAirReads, explainCycle } from "./cycles.ts"
import { violation, type Finding, noViolation } from "./finding.ts"
import { searchOrder } from "./frontier.ts"
import { minimize } from "./minimal.ts"
import { Precedence } from "./precedence.ts"
import { type OrderOptions, type Relations, relationsOf, type VersionOrder } from "./relations.ts"
import { formatOperation } from "./format.ts"

export interface SequentialOptions extends OrderOptions {
  /** The total number of operations that the search may place before the verdict is `unknown`. Default: 200,000. */
  readonly steps?: number
}

export interface SequentialFinding extends Finding {
  /** If the verdict is `holds`, the operation ids in an order that explains every read. */
  readonly witness?: readonly string[]
}

const defaultSteps = 200_000

/** Adds the constraints that the reads force, until a fixed point or a cycle. */
const saturate = (relations: Relations, order: VersionOrder | undefined): Precedence => {
  const precedence = new Precedence(relations)
  if (order !== undefined) precedence.addVersionOrder(order)
  while (precedence.order() !== undefined) {
    // Try the simplest contradiction first, because it gives the shortest explanation.
    if (precedence.forceOverwritten(relations.reads)) break
    const earlier = precedence.forceNotReturned(relations.reads)
    const later = precedence.forceNotYet(relations.reads)
    if (!earlier && !later) break
  }
  return precedence
}

/**
 * Checks that one order of all operations respects session order, and that each read returns the latest write to its
 * key.
 */
export const checkSequential = (history: AccessHistory, options: SequentialOptions = {}): SequentialFinding => {
  const { steps = defaultSteps, order } = options
  const relations = relationsOf(history, options)
  const thinAir = checkThinAirReads(history, relations)
  if (thinAir !== undefined) return thinAir
  const exercised = relations.reads.length
  const precedence = saturate(relations, order)
  const cycle = precedence.cycle()
  if (cycle !== undefined) {
    return explainCycle(history, relations, options, cycle, (part) => saturate(part, order).cycle())
  }
  const decision = searchOrder(relations, precedence, steps)
  if (decision === "given up") return noViolation(exercised, [`Gave up after ${steps} steps.`])
  if (decision !== "impossible") {
    const finding = noViolation(exercised, relations.doubts)
    if (finding.verdict !== "holds") return finding
    return { ...finding, witness: decision.flatMap(({ recorded }) => recorded?.id ?? []) }
  }
  const isImpossible = (part: AccessHistory): boolean => {
    const related = relationsOf(part, options)
    const forced = saturate(related, order)
    return forced.cycle() !== undefined || searchOrder(related, forced, steps) === "impossible"
  }
  const part = minimize(history, isImpossible)
  const { operations } = relationsOf(part, options)
  return violation(
    exercised,
    part.map(({ id }) => id),
    [
      ...operations.flatMap((each) => (each.recorded === undefined ? [] : `${formatOperation(each)}.`)),
      `None of the orders that keep each session's lets every read return the latest write.`,
    ],
  )
}
