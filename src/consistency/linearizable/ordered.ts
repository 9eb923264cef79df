import type { Recorded } from "../history.ts"
import type { Clash } from "./versions.ts"

/** The operations of one key in call order, with their times. */
export interface TimedOperations {
  readonly operations: readonly Recorded[]
  readonly calledAt: readonly number[]
  /** The latest time at which each operation can take effect. */
  readonly deadline: readonly number[]
  /** Whether each operation has an unknown outcome. */
  readonly isPending: readonly boolean[]
}

export type DirectDecision =
  /** `order` is the linearization. Pending operations that it omits never take effect. */
  | { readonly verdict: "holds"; readonly order: Int32Array }
  /** `clash` contains the conflicting operations. */
  | { readonly verdict: "violated"; readonly clash: Clash }
