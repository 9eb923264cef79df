// Anomaly names follow the literature where it has one. A name depends on what would make the evidence linearizable:
// for example, a read that would have been legal earlier is a stale read.
import type { History, Recorded } from "../history.ts"
import type { Evidence } from "./evidence.ts"
import type { Model } from "./model.ts"
import { isImpossible } from "./verify.ts"

/**
 * The operation that contradicts the rest of the evidence: the last read-only one to return, or else the last one to
 * return.
 */
export const contradictingOperation = (model: Model, evidence: readonly Recorded[]): Recorded => {
  const byReturn = evidence.filter(({ outcome }) => outcome._tag === "ok").sort((a, b) => a.returnedAt - b.returnedAt)
  return byReturn.findLast(({ input, outcome }) => model.observes?.(input, outcome)) ?? (byReturn.at(-1) as Recorded)
}

/** The operations that could explain an operation's response, regardless of their times and outcomes. */
export const possibleSources = (model: Model, history: History, { input, outcome, id }: Recorded): readonly Recorded[] => {
  const dependsOn = model.dependsOn?.(input, outcome)
  const key = model.keyOf?.(input)
  if (dependsOn === undefined) return []
  return history.filter((other) => other.id !== id && model.keyOf?.(other.input) === key && dependsOn(other.input))
}

export const anomalyOf = (model: Model, history: History, evidence: Evidence): string => {
  const last = contradictingOperation(model, evidence.operations)
  if (!model.observes?.(last.input, last.outcome)) return "conflicting updates"
  const { operations, written } = evidence
  const others = [...operations.filter((operation) => operation !== last), ...written]
  if (others.length === 0) {
    const from = possibleSources(model, history, last)
    const before = from.filter(({ calledAt }) => calledAt <= last.returnedAt)
    if (before.length > 0) {
      return before.every(({ outcome }) => outcome._tag === "refused") ? "aborted read" : "impossible answer"
    }
    // A later write that was refused does not make this a future read.
    return from.some(({ outcome }) => outcome._tag !== "refused") ? "future read" : "thin-air read"
  }
  const earlier = { ...last, calledAt: Number.NEGATIVE_INFINITY }
  return isImpossible(model, [...others, earlier]) === false ? "stale read" : "impossible order"
}
