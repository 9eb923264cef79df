/** What a failing property says about the verdict of its run, both while it shrinks and at its end. */
import { type RunResult, textSanitizer, violatedIn } from "#simulator/run"

/** The sentence of the violated invariant. A test's assertion often shows only a symptom, such as a call that has timed out. */
export const describeViolation = (result: RunResult): string | undefined => {
  const { name, violation } = result.invariants.find((each) => each.name === violatedIn(result)) ?? {}
  return violation && `The run violates the invariant ${name}: ${textSanitizer(result.input)(violation.because)}.`
}

/** The terminal UI stops at the system's own invariants, and knows nothing of the test's assertion. */
export const noViolation = "The run violates none of the system's invariants, so its replay shows no violation."
