/**
 * A fix may start more slowly than the design that it replaces, and would then refuse the first calls. Its rerun is therefore postponed.
 * That changes the input, so further reruns make sure that the delay is not what ends the violation.
 */

import { postponeAfterStart, startDelayOf } from "#search"
import { DefinitionError } from "#simulator/kit"
import { firstCallOf, type Input, postponeInput, readyAt, type Scenario } from "#simulator/run"
import type { Interruptible } from "#simulator/util"
import type { Rerunner } from "./rerunner.ts"

/**
 * How far an input must be postponed if its nodes start more slowly after a change, in microseconds. A call that was early already may be
 * the point of the input, so it stays as early as it was.
 */
export const neededDelay = (scenario: Scenario, input: Input, changed: Input): number => {
  try {
    const missing = startDelayOf(scenario, changed)
    if (missing === 0) return 0
    const alreadyMissing = Math.max(0, readyAt(scenario, input) - firstCallOf(input))
    return Math.max(0, missing - alreadyMissing)
  } catch (error) {
    // No delay helps a node that never gets ready. The rerun shows what that does to the calls.
    if (error instanceof DefinitionError) return 0
    throw error
  }
}

/** A delay is rounded up to each of these in turn, in microseconds. A round one keeps the calls in phase with most periodic timers. */
const grains = [1, 1_000_000, 10_000_000]

/** A delay of at least `needed` microseconds after which the input still violates the invariant. Any other would confirm every fix. */
export function* harmlessDelay(
  rerunner: Rerunner,
  input: Input,
  invariant: string,
  needed: number,
): Interruptible<number | undefined> {
  for (const delay of new Set(grains.map((grain) => Math.ceil(needed / grain) * grain))) {
    if (yield* rerunner.violates(postponeInput(input, delay), invariant)) return delay
  }
  return undefined
}

/** A fault before the first call may show a bug of the start, which it would miss if it were postponed with the calls. */
export function* failsDuringStart(
  rerunner: Rerunner,
  changed: Input,
  invariant: string,
  delay: number,
): Interruptible<boolean> {
  const duringStart = postponeAfterStart(changed, delay)
  return duringStart !== undefined && (yield* rerunner.violates(duringStart, invariant)) === true
}
