/**
 * A deadline that the user has not chosen must not fail a service that recovers. Real packages release their locks after minutes, but
 * runs of that length would make a search slow. So only a run that has missed a default deadline is repeated with a longer wait.
 *
 * The wait keeps no trace. If it changes no verdict, the shorter run stands, because that one is easier to read and faster to replay.
 */

import { neverSucceeds } from "./checkers.ts"
import { type Input, maxRunMicros } from "./input/input.ts"
import { announceInput } from "./input-observer.ts"
import type { RunSettings } from "./options.ts"
import { endedWithoutVerdict, type InvariantResult, type RunResult } from "./result.ts"
import { type Run, runInSteps } from "./run.ts"
import { minSettleMillis } from "./scenario/horizon.ts"
import type { Scenario } from "./scenario/scenario.ts"
import { findByName } from "./scenario/scenario.ts"
import { defaultStormOptions } from "./scenario/storm-arbitrary.ts"

/** How long a service may take to recover after the faults, in simulated minutes. */
const longerWaitMinutes = 15
const minute = 60_000_000

const eventsPerStep = 1000
/** How often a wait reports its progress. This many events of a service take a few seconds. */
const eventsPerProgress = 100_000

const withoutTrace = { keep: "nothing", digest: false, metrics: false } as const

const recoveryOf = ({ calmAt, until }: Input): number => until - calmAt

/** Whether this is the run of a service, and no `--until`, `settleMillis` or script of the user has set its end. */
export const hasDefaultHorizon = (scenario: Scenario, input: Input): boolean => {
  const { system, defaultRecovery, hasDefaultScript, hasOpenEnd } = scenario
  if (!system.needsPromises || defaultRecovery === undefined || input.minEnd !== undefined) return false
  const recovery = recoveryOf(input)
  if (recovery < 1000 * defaultStormOptions.settleMillis || recovery >= longerWaitMinutes * minute) return false
  if (hasDefaultScript || hasOpenEnd || recovery === 1000 * defaultRecovery.withChecks) return true
  return recovery !== recoveryOf(scenario.script(input.seed))
}

/** Whether an invariant waits for a recovery, as a liveness property or with a final check, and the user has set no deadline for it. */
export const hasDefaultDeadline = ({ system }: Scenario, name: string): boolean => {
  const invariant = findByName(system.invariants, name)
  if (invariant?.kind === "eventually") return invariant.within === undefined
  return system.finalChecks?.some((check) => check.invariant === name && !check.hasOwnDeadline) === true
}

/** The input with the longer wait, if its horizon is the default one. A run that settles still ends at once. */
export const withLongerHorizon = (scenario: Scenario, input: Input): Input => {
  if (!hasDefaultHorizon(scenario, input)) return input
  const until = input.calmAt + longerWaitMinutes * minute + 1000 * minSettleMillis(scenario)
  return { ...input, until: Math.min(until, maxRunMicros) }
}

const violatedIn = ({ invariants }: RunResult): readonly InvariantResult[] =>
  invariants.filter(({ verdict }) => verdict === "violated")

/** The violated invariants of a run that get the longer wait. */
export const missedDefaultDeadlines = (result: RunResult): readonly string[] => {
  const { scenario, input, outcome } = result
  return violatedIn(result)
    .filter(
      ({ kind, violation }) => violation?.reason === neverSucceeds || (kind === "eventually" && outcome === "horizon"),
    )
    .filter(({ name }) => hasDefaultDeadline(scenario, name) && hasDefaultHorizon(scenario, input))
    .map(({ name }) => name)
}

/** A wait in progress. */
export interface WaitProgress {
  readonly invariant: string
  /** The whole simulated minutes since the faults. It is undefined when the wait begins. */
  readonly minutes?: number
}

export const formatWaitProgress = (subject: string, { invariant, minutes }: WaitProgress): string =>
  minutes === undefined
    ? `${subject} has not satisfied ${invariant} yet; waiting up to ${longerWaitMinutes} simulated minutes`
    : `${subject} has waited ${minutes} of ${longerWaitMinutes} simulated minutes for ${invariant}`

/** Executes the wait, and yields between its steps. */
function* wait(
  { scenario, input }: RunResult,
  options: RunSettings,
  onMinutes: (minutes: number) => void,
): Generator<Run, RunResult> {
  const steps = runInSteps(scenario, withLongerHorizon(scenario, input), options, eventsPerStep)
  for (let events = eventsPerStep; ; events += eventsPerStep) {
    const { done, value } = steps.next()
    if (done) return value
    // A service that polls makes this run long, and a worker's watchdog must not take it for one that hangs.
    announceInput(input)
    const minutes = Math.floor((value.now - input.calmAt) / minute)
    if (events % eventsPerProgress === 0 && minutes > 0 && minutes < longerWaitMinutes) onMinutes(minutes)
    yield value
  }
}

const namesOfViolated = (result: RunResult): string => `${violatedIn(result).map(({ name }) => name)}`

/** A pass states a recovery that has needed the wait. */
const withRecoveryTime = (result: RunResult): RunResult => {
  if (result.outcome !== "done" || result.verdict === "violated") return result
  return { ...result, limits: { ...result.limits, longestRecovery: result.virtualMicros - result.input.calmAt } }
}

/** Like `withLongerWait`, but it yields each run in progress, so that the caller can stop it. The result then has no verdict on liveness. */
export function* longerWaitInSteps(
  short: RunResult,
  options: RunSettings,
  onWait: (progress: WaitProgress) => void = () => {},
): Generator<Run, RunResult> {
  const [invariant] = missedDefaultDeadlines(short)
  if (invariant === undefined) return short
  onWait({ invariant })
  const longer = yield* wait(short, { ...options, ...withoutTrace }, (minutes) => onWait({ invariant, minutes }))
  const { outcome, verdict, invariants } = longer
  if (outcome === "stopped") return { ...short, outcome, verdict, invariants }
  if (!endedWithoutVerdict(longer) && namesOfViolated(longer) === namesOfViolated(short)) return short
  const needsRerun = options.keep !== "nothing" || options.digest !== false
  return withRecoveryTime(needsRerun ? yield* wait(short, options, () => {}) : longer)
}

/** The run that counts: `short` itself, or the same run with the longer wait if that changes a verdict. `short` was run with `options`. */
export const withLongerWait = (
  short: RunResult,
  options: RunSettings = {},
  onWait?: (progress: WaitProgress) => void,
): RunResult => {
  const steps = longerWaitInSteps(short, options, onWait)
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
  }
}
