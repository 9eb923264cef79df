/** The result of checking one consistency model, and the minimization of its evidence. */
import type { Verdict } from "#consistency"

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
