/**
 * A fix may add a step to the start of a program, which would then refuse the first calls of a saved input. Such an input is postponed.
 * A delay changes the input and can hide its bug, so no other input is.
 */
import { earlinessOf, firstCallOf, type Input, postponeInput, type RunResult, run, type Scenario } from "#simulator/run"
import { withLongerWait } from "./longer-wait.ts"

/** Postpones an input by `micros` microseconds, except for the faults before its first call. It is undefined if there are no such faults. */
export const postponeAfterStart = (input: Input, micros: number): Input | undefined => {
  const firstCall = firstCallOf(input)
  if (input.faults.every(({ at }) => at >= firstCall)) return undefined
  const faults = input.faults.map((fault) => (fault.at < firstCall ? fault : { ...fault, at: fault.at + micros }))
  return { ...postponeInput(input, micros), faults }
}

/** Runs a saved input for the verdicts of all invariants, or of `only` one. It waits for a service as long as a search does. */
export const runSaved = (scenario: Scenario, input: Input, only: string | undefined): RunResult => {
  const options = { keep: "nothing", digest: false, metrics: false, ...(only !== undefined && { only }) } as const
  return withLongerWait(run(scenario, input, options), options)
}

/** Postpones an input. A fault before the first call may belong to the start, or to the calls. It keeps its time if the run fails that way. */
export const postponeSaved = (scenario: Scenario, saved: Input, micros: number, only?: string): Input => {
  const duringStart = postponeAfterStart(saved, micros)
  const fails = duringStart !== undefined && runSaved(scenario, duringStart, only).verdict === "violated"
  return fails ? duringStart : postponeInput(saved, micros)
}

/** How far a saved input must be postponed for its calls to find the programs listening, in microseconds. */
export const startDelayOf = (scenario: Scenario, saved: Input, only?: string): number => {
  const early = earlinessOf(scenario, saved)
  if (early === 0) return 0
  // A program that serves a wrong response while its dependency starts has a bug, which the delay would hide.
  const { verdict, calls } = runSaved(scenario, saved, only)
  return verdict === "violated" && calls.succeeded === calls.started ? 0 : early
}

/** Prepares an input of a corpus for its run. */
export const prepareSaved = (scenario: Scenario, saved: Input, only?: string): Input => {
  const delay = startDelayOf(scenario, saved, only)
  return delay === 0 ? saved : postponeSaved(scenario, saved, delay, only)
}
