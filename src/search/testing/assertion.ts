import * as Result from "effect/Result"
import { inBatch, outsidePromises } from "#simulator/kernel"
import {
  type AnySystem,
  escapeMessages,
  faultLimitsOf,
  type Scenario,
  scenarioOf,
  withFaultLimits,
} from "#simulator/run"
import type { HoldsOptions } from "./holds-options.ts"

export const orThrow = <A>(result: Result.Result<A, string>): A =>
  Result.getOrThrowWith(result, (line) => new Error(line))

/** Runs the simulations of an assertion from a callback of the event loop, where simulated programs can await promises. */
export const simulate = <A>(work: () => A): Promise<A> => outsidePromises(() => inBatch(work))

/** Gives the error of a failed assertion the stack of the assertion's caller, so that the test runner shows that line. */
export const assertedBy = async (
  assertion: (...given: never[]) => Promise<void>,
  check: () => Promise<void>,
): Promise<void> => {
  const caller = { stack: "" }
  Error.captureStackTrace(caller, assertion)
  try {
    await check()
  } catch (error) {
    escapeMessages(error)
    if (error instanceof Error) error.stack = caller.stack.replace(/^.*/, () => `${error}`)
    throw error
  }
}

/** The scenario that an assertion searches. Throws if its `faults` are invalid. */
export const searchedScenario = (subject: Scenario | AnySystem, { faults }: Pick<HoldsOptions, "faults">): Scenario =>
  withFaultLimits(scenarioOf(subject), faults && faultLimitsOf(faults, subject.name))
