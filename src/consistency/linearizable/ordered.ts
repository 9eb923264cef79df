/** What can be said of operations of one key without a search. */
import type { Recorded } from "../history.ts"
import type { Clash } from "./versions.ts"

/** Operations of one key in the order of their calls, and their times. */
export interface TimedOperations {
  readonly operations: readonly Recorded[]
  readonly calledAt: readonly number[]
  /** When each has taken effect at the latest. */
  readonly deadline: readonly number[]
  /** Whether each has no answer. */
  readonly isPending: readonly boolean[]
}

export type DirectDecision =
  /** With the operations in the order in which they take effect; the pending that are missing never do. */
  | { readonly verdict: "holds"; readonly order: Int32Array }
  /** With operations among which those are that make it impossible. */
  | { readonly verdict: "violated"; readonly clash: Clash }
