/**
 * Clients start no call after the faults stop. Slower code may keep a client busy until then, and would pass a counterexample by leaving
 * out the call that shows the bug. Such a replay is repeated with more time for the calls.
 *
 * The longer run counts only if it brings the violation back. Otherwise the run with the recorded times stands.
 */
import { endedWithoutVerdict, type Input, maxRunMicros, type RunResult } from "#simulator/run"
import { endOf, type Fault, faultShape } from "#simulator/world"

/** The most that the remaining calls get beyond the end of the shorter run, in microseconds. */
const maxExtraTime = 60_000_000

/** Gives a fault the duration that it has had until `calmAt`. A longer one might exceed what the system tolerates. */
const endingBy = (calmAt: number, fault: Fault): Fault =>
  faultShape(fault.kind).instant ? fault : { ...fault, for: Math.min(endOf(fault, calmAt), calmAt) - fault.at }

/** The input of a run with a later recovery phase. It is undefined unless the run has ended with no violation, and has left out calls. */
export const withTimeForCalls = (result: RunResult): Input | undefined => {
  const { input, calls, verdict, outcome, virtualMicros } = result
  const { operations, faults, calmAt, until } = input
  const unstarted = operations.length - calls.started
  if (unstarted <= 0 || verdict === "violated" || outcome === "stopped" || endedWithoutVerdict(result)) return undefined
  // A run that the user has ended before its recovery phase has left the calls out on purpose.
  if (until <= calmAt) return undefined

  // No call so far has taken longer than the whole run.
  const extra = Math.min(unstarted * virtualMicros, virtualMicros - calmAt + maxExtraTime, maxRunMicros - until)
  return {
    ...input,
    faults: faults.map((fault) => endingBy(calmAt, fault)),
    calmAt: calmAt + extra,
    until: until + extra,
  }
}
