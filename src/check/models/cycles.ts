/**
 * Shared steps for the models that forbid cycles of operations: find a cycle, shrink the history around it, and explain
 * it.
 */
import type { AccessHistory, AccessOptions } from "./access.ts"
import { violation, type Finding, noViolation } from "./finding.ts"
import { minimize } from "./minimal.ts"
import type { PrecedenceStep } from "./precedence.ts"
import { isAnswered, type Operation, type Relations, relationsOf } from "./relations.ts"
import { formatCycle, formatThinAir } from "./format.ts"

/** The operations of a cycle, plus the write of each read, plus a reader for each write with an unknown outcome. */
const operationsOf = (steps: readonly PrecedenceStep[], reads: readonly Operation[]): readonly Operation[] => {
  const involved = steps.flatMap(({ before, after, why: { read = before, write = after } }) => [
    before,
    after,
    read,
    write,
  ])
  return involved.flatMap((operation) => {
    if (!operation.wrote || isAnswered(operation)) return [operation, operation.source]
    return [operation, ...reads.filter(({ source }) => source === operation).slice(0, 1)]
  })
}

/** Returns a violation for the first read of a value that was never written, if there is one. */
export const checkThinAirReads = (history: AccessHistory, { reads, thinAir }: Relations): Finding | undefined => {
  const [first] = thinAir
  if (first === undefined) return undefined
  const evidence = history.filter((each) => each === first.read || each === first.refused)
  return violation(
    reads.length + thinAir.length,
    evidence.map(({ id }) => id),
    formatThinAir(first),
  )
}

/** Shrinks the history to a minimal part in which `find` still finds a cycle, and reports that cycle. */
export const explainCycle = (
  history: AccessHistory,
  { reads }: Relations,
  options: AccessOptions,
  cycle: readonly PrecedenceStep[],
  find: (relations: Relations) => readonly PrecedenceStep[] | undefined,
): Finding => {
  const involved = new Set(operationsOf(cycle, reads).flatMap(({ recorded }) => recorded ?? []))
  const part = minimize(
    history.filter((each) => involved.has(each)),
    (each) => find(relationsOf(each, options)) !== undefined,
  )
  const evidence = part.map(({ id }) => id)
  return violation(reads.length, evidence, formatCycle(find(relationsOf(part, options)) ?? cycle))
}

/** Reports a violation if there is a thin-air read or `find` finds a cycle. */
export const checkAcyclic = (
  history: AccessHistory,
  options: AccessOptions,
  find: (relations: Relations) => readonly PrecedenceStep[] | undefined,
): Finding => {
  const relations = relationsOf(history, options)
  const thinAir = checkThinAirReads(history, relations)
  if (thinAir !== undefined) return thinAir
  const cycle = find(relations)
  if (cycle === undefined) return noViolation(relations.reads.length, relations.doubts)
  return explainCycle(history, relations, options, cycle, find)
}
