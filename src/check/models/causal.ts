/**
 * Checks three variants of causal consistency, by the bad patterns of Bouajjani, Enea, Guerraoui & Hamza (POPL 2017).
 * An operation's causal past is the transitive closure of session order and reads-from.
 * - Weakly causal (their CC, named after Perrin et al., 2016): no read returns a value that its causal past has
 *   overwritten.
 * - Causal (their CM, causal memory of Ahamad et al., 1995): in addition, each session can totally order its past.
 * - Causally convergent (their CCv): in addition to CC, all sessions agree on one order of the writes.
 *
 * Neither CM nor CCv implies the other.
 */

import { checkAcyclic, type Finding } from "./finding.ts"
import { Precedence, type PrecedenceStep } from "./precedence.ts"
import type { AccessHistory, AccessOptions, OrderOptions, Relations, VersionOrder } from "./relations.ts"

/** Finds a cycle in the causal order, or a read of a value that its causal past has overwritten. */
const findOverwrittenRead = (relations: Relations): readonly PrecedenceStep[] | undefined => {
  const precedence = new Precedence(relations)
  if (precedence.order() !== undefined) precedence.forceOverwritten(relations.reads)
  return precedence.cycle()
}

/** For each session separately, adds the constraints of its reads until a fixed point, and looks for a cycle. */
const findSessionCycle = (relations: Relations): readonly PrecedenceStep[] | undefined => {
  for (const session of relations.sessions) {
    const reads = session.filter(({ wrote }) => !wrote)
    const precedence = new Precedence(relations)
    while (precedence.order() !== undefined) {
      if (!precedence.forceNotReturned(reads)) break
    }
    const cycle = precedence.cycle()
    if (cycle !== undefined) return cycle
  }
  return undefined
}

/** Adds the constraints of all reads on a single order of the writes, and looks for a cycle. */
const findConflictCycle = (
  relations: Relations,
  order: VersionOrder | undefined,
): readonly PrecedenceStep[] | undefined => {
  const precedence = new Precedence(relations)
  precedence.order()
  precedence.forceNotReturned(relations.reads)
  if (order !== undefined) precedence.addVersionOrder(order)
  return precedence.cycle()
}

/** Checks that no read returns a value that its causal past has overwritten. */
export const checkWeaklyCausal = (history: AccessHistory, options: AccessOptions = {}): Finding =>
  checkAcyclic(history, options, findOverwrittenRead)

/** Checks that each session can order its causal past so that each of its reads returns the latest write. */
export const checkCausal = (history: AccessHistory, options: AccessOptions = {}): Finding =>
  checkAcyclic(history, options, (relations) => findOverwrittenRead(relations) ?? findSessionCycle(relations))

/**
 * Checks that one order of the writes respects causality, and that each read returns the latest write in its causal
 * past.
 */
export const checkCausalConvergence = (history: AccessHistory, options: OrderOptions = {}): Finding =>
  checkAcyclic(
    history,
    options,
    (relations) => findOverwrittenRead(relations) ?? findConflictCycle(relations, options.order),
  )
