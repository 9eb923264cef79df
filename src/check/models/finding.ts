/** The result of checking one consistency model, and the minimization of its evidence. */
import type { Verdict } from "#consistency"
import { formatCycle, formatThinAir } from "./format.ts"
import type { PrecedenceStep } from "./precedence.ts"
import {
  type Access,
  type AccessHistory,
  type AccessOptions,
  isAnswered,
  keyOf,
  type Operation,
  type Relations,
  relationsOf,
} from "./relations.ts"

export interface Finding {
  /** The verdict is `unknown` if nothing was checked, a read was ambiguous, or the search gave up. */
  readonly verdict: Verdict
  /** How often the guarantee was checked. */
  readonly exercised: number
  /**
   * The ids of a minimal set of operations that violates the guarantee. It is empty unless the verdict is `violated`.
   */
  readonly evidence: readonly string[]
  /**
   * The argument for a violation, one sentence per step, or the reason for `unknown`. It is empty if the guarantee
   * holds.
   */
  readonly because: readonly string[]
}

/** A finding of `holds`, or of `unknown` if there are doubts or nothing was checked. */
export const noViolation = (exercised: number, doubts: readonly string[] = []): Finding => {
  if (exercised === 0) return { verdict: "unknown", exercised, evidence: [], because: ["Nothing checked it."] }
  return { verdict: doubts.length > 0 ? "unknown" : "holds", exercised, evidence: [], because: doubts }
}

export const violation = (exercised: number, evidence: readonly string[], because: readonly string[]): Finding => ({
  verdict: "violated",
  exercised,
  evidence,
  because,
})

// Delta debugging to a 1-minimal history (Zeller & Hildebrandt, 2002). A write is removed only together with all reads
// that may have seen it, because removing it alone would invent a violation.

type Part = AccessHistory[number]

const maySee = ({ input, outcome }: Part, write: Access & { _tag: "write" }): boolean =>
  input._tag === "read" && keyOf(input) === keyOf(write) && outcome._tag === "ok" && outcome.value === write.value

const without = (history: AccessHistory, removed: ReadonlySet<Part>): AccessHistory => {
  const writes = [...removed].flatMap(({ input }) => (input._tag === "write" ? [input] : []))
  return history.filter((each) => !removed.has(each) && !writes.some((write) => maySee(each, write)))
}

/**
 * Shrinks a history while `breaks` stays true. Throws if it is false for the whole history, which is a bug in the
 * caller.
 */
export const minimize = (history: AccessHistory, breaks: (part: AccessHistory) => boolean): AccessHistory => {
  if (!breaks(history)) throw new Error("What was taken for evidence breaks nothing.")
  let kept = history
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const candidate = without(kept, new Set(kept.slice(Math.max(0, end - size), end)))
      if (candidate.length < kept.length && breaks(candidate)) {
        kept = candidate
        end = Math.min(end, kept.length + size)
      }
    }
  }
  return kept
}

// Shared steps for the models that forbid cycles of operations: find a cycle, shrink the history around it, and explain
// it.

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
