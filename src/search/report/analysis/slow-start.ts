/**
 * Finds out whether a call has failed only because the system was still starting. The failing run cannot show that: shrinking removes the
 * calls that succeed, so the failing call of a real bug is usually the first one too.
 */

import { declarationOf, isCorrect } from "#simulator/kit"
import { firstCallOf, type Input, postponeInput, type RunResult, resolveSetup, unmetConstraints } from "#simulator/run"
import { formatDuration } from "#simulator/world"
import type { ViolatedInvariant } from "./happened-before.ts"
import { extendedRun } from "./reruns.ts"

/** How much later the reruns make their calls, in microseconds. The last delay outlasts the minute that a search waits for a Node program. */
const delays = [1_000_000, 10_000_000, 30_000_000, 60_000_000, 120_000_000]

const hasDeclaredFlaw = ({ scenario, input }: RunResult): boolean =>
  !isCorrect(declarationOf(scenario.system, resolveSetup(scenario, input).design)) ||
  unmetConstraints(scenario, input.size).length > 0

/** Drops the calls and faults after the time `last`, because they could violate the invariant for another reason. */
const upTo = (input: Input, last: number): Input => ({
  ...input,
  operations: input.operations.filter(({ at }) => at <= last),
  faults: input.faults.filter(({ at }) => at <= last),
})

/** Moves the calls to half the time of the first one. */
const withEarlierCalls = (input: Input): Input => {
  const by = Math.floor(firstCallOf(input) / 2)
  return { ...input, operations: input.operations.map((operation) => ({ ...operation, at: operation.at - by })) }
}

/** The hint about a slow start. It needs a design without a declared flaw, and calls that pass if they come later, but fail earlier too. */
export const slowStartHintOf = (result: RunResult, { name, violation }: ViolatedInvariant): string | undefined => {
  if (violation.mayBeStarting !== true || hasDeclaredFlaw(result)) return undefined
  const { scenario, input, events } = result
  const failing = upTo(input, violation.at)
  const passesAfter = (delay: number) => {
    const later = extendedRun(scenario, postponeInput(failing, delay), name, events)
    return later?.invariants.some((each) => each.name === name && each.verdict === "holds") === true
  }
  const delay = delays.find(passesAfter)
  if (delay === undefined) return undefined

  // The option `startup` may excuse earlier calls, so the verdict would not show whether they succeed.
  const earlier = extendedRun(scenario, withEarlierCalls(failing), name, events)
  if (earlier !== undefined && earlier.calls.succeeded === earlier.calls.started) return undefined
  const ready = scenario.system.needsPromises ? ", or give the program's role the option ready" : ""
  return `The same calls pass if they come ${formatDuration(delay)} later. If the system was still starting, give the invariant the option startup${ready}.`
}
