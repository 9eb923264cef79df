/** Finds the calls of an input that come too early: they reach a plain Node program before it listens. */
import type { Input } from "../input/input.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { isListening, obstaclesIn } from "./obstacles.ts"
import { firstCallOf, readyAt, trial } from "./readiness.ts"

/** Whether one of some nodes listens at a time, if there are no calls. */
const listensBy = (scenario: Scenario, input: Input, nodes: readonly number[], at: number): boolean =>
  trial(scenario, { ...input, operations: [], calmAt: at + 1, until: at + 1 }, (run) => {
    run.advance(at)
    return nodes.some((node) => isListening(run, node))
  }) === true

/**
 * How much too early the calls of an input come, in microseconds. It is 0 unless one of them needs a program that does not listen yet.
 * A program that listens before it is ready is responsible for its responses. Call it only where `run` may be called.
 */
export const earlinessOf = (scenario: Scenario, given: Input): number => {
  if (!scenario.system.needsPromises || given.operations.length === 0) return 0
  // A fault may close a port too, and that is the point of the input.
  const input = { ...given, faults: [] }
  const { refusedAt, failure } = trial(scenario, input, obstaclesIn, (_, watched) => watched) ?? {}
  if (refusedAt === undefined && failure === undefined) return 0
  const ready = readyAt(scenario, given)
  const isRefused = refusedAt !== undefined && refusedAt < ready
  // A proxy rejects a call by itself while its backend starts.
  const isRejected = () =>
    failure !== undefined && failure.at < ready && listensBy(scenario, input, failure.closed, ready)
  return isRefused || isRejected() ? ready - firstCallOf(input) : 0
}
