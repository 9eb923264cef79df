/**
 * Which engine judges the operations of a key: those that don't overlap are replayed, unique versions ordered, all else
 * is searched.
 */
import type { Recorded } from "../history.ts"
import { illegal, type Model } from "./model.ts"
import type { DirectDecision } from "./ordered.ts"
import type { Partition } from "./part.ts"
import { checkZones } from "./register-checker.ts"
import { search } from "./search.ts"

export type Decision =
  /** With the operations in the order in which they take effect; the pending that are missing never do. */
  | { readonly verdict: "holds"; readonly steps: number; readonly order: Int32Array }
  /**
   * With operations among which the impossible ones are, or the one at whose return, at the latest, it was impossible.
   */
  | { readonly verdict: "violated"; readonly steps: number; readonly clash: readonly number[] }
  | { readonly verdict: "violated"; readonly steps: number; readonly stuck: number }
  /** With the operation past whose return the search has not come. */
  | { readonly verdict: "unknown"; readonly steps: number; readonly stuck: number }

/** Judges operations of one key in so many steps of the search. */
export const decide = (model: Model, part: Partition, steps: number): Decision => {
  if (isSequential(part)) return replay(model, part)
  const ordered = decideWithoutSearch(model, part)
  return ordered === undefined ? search(model, part, steps) : { steps: 0, ...ordered }
}

/** What can be told without a search. */
export const decideWithoutSearch = (model: Model, part: Partition): DirectDecision | undefined => {
  const versions = model.versions?.(part.operations)
  return versions === undefined ? model.order?.(part) : checkZones(part, versions)
}

/** Whether each operation returned before the next was called. */
const isSequential = ({ operations, calledAt, deadline, pendingCount }: Partition): boolean => {
  if (pendingCount > 0) return false
  for (let i = 1; i < operations.length; i++) {
    if ((calledAt[i] as number) <= (deadline[i - 1] as number)) return false
  }
  return true
}

const replay = (model: Model, { operations }: Partition): Decision => {
  let state = model.initial
  const order = new Int32Array(operations.length)
  for (let i = 0; i < operations.length; i++) {
    const { input, outcome } = operations[i] as Recorded
    const after = outcome._tag === "ok" ? model.step(state, input, outcome.value) : illegal
    if (after === illegal) return { verdict: "violated", steps: 0, stuck: i }
    state = after
    order[i] = i
  }
  return { verdict: "holds", steps: 0, order }
}
