/** The horizon of a run, which is its latest end: how long the recovery phase must last, and when a scenario's own end stays. */

import type { ParameterValues } from "#simulator/kit"
import { deepEqual } from "#simulator/util"
import { deadlinesBeginAt, faultsStopAt, hasLongFault, hasShortRecovery } from "../backoff.ts"
import { callWaitMillisOf } from "../clients.ts"
import { type Input, maxRunMicros } from "../input/input.ts"
import { resolveSetup } from "../resolve.ts"
import type { Scenario, ScenarioSetup } from "./scenario.ts"
import { defaultStormOptions } from "./storm-arbitrary.ts"

/** How long the recovery phase continues after the longest deadline, in milliseconds. */
const afterDeadline = 1000

/** The recovery phase that outlasts every `within` and all retries of the final checks, in milliseconds. It is 0 if there are none. */
export const minSettleMillis = ({ system: { invariants, finalChecks = [] } }: ScenarioSetup): number => {
  const deadlines = [
    ...invariants.flatMap(({ within }) => (within === undefined ? [] : within / 1000)),
    ...(finalChecks.length === 0
      ? []
      : [finalChecks.reduce((sum, { maxMillis }) => sum + maxMillis, callWaitMillisOf(invariants))]),
  ]
  return Math.max(0, ...deadlines.map((millis) => Math.ceil(millis) + afterDeadline))
}

/** Whether an input ends at the time that the author of the scenario's script has chosen. */
export const hasEndOfScript = (scenario: Scenario, { seed, until }: Input): boolean =>
  !scenario.hasDefaultScript && !scenario.hasOpenEnd && until === scenario.script(seed).until

/** Whether a script has made the recovery phase shorter than the default. A generated run has at least its scenario's `settleMillis`. */
export const isShortenedByScript = (scenario: Scenario, input: Input): boolean => {
  if (!hasShortRecovery(input)) return false
  const { settleMillis } = scenario.storm ?? defaultStormOptions
  if (input.until - input.calmAt < 1000 * settleMillis) return true
  // A generated run may have the same end as the script.
  return hasEndOfScript(scenario, input) && deepEqual(input.operations, scenario.script(input.seed).operations)
}

/** Whether an input has the `settleMillis` that the user has set, and only faults that fit into the scenario's own fault phase. */
const keepsOwnRecovery = ({ storm, defaultRecovery }: Scenario, input: Input): boolean => {
  if (storm === undefined || defaultRecovery !== undefined) return false
  return input.until - input.calmAt === 1000 * storm.settleMillis && !hasLongFault(input, 1000 * storm.millis)
}

/** The time from which the horizon counts, in microseconds. An end that the user has set already suits the scenario's own faults. */
const horizonBeginsAt = (scenario: Scenario, input: Input): number => {
  const from = deadlinesBeginAt(input)
  if (from === input.calmAt) return from
  if (keepsOwnRecovery(scenario, input)) return faultsStopAt(input)
  if (!hasEndOfScript(scenario, input)) return from
  return from <= deadlinesBeginAt(scenario.script(input.seed)) ? input.calmAt : from
}

/** Whether the faults of an input would postpone a default horizon, but the scenario's author has set its end. */
export const keepsOwnEnd = (scenario: Scenario, input: Input): boolean =>
  horizonBeginsAt(scenario, input) < deadlinesBeginAt(input)

/** The horizon that has a whole recovery phase after the backoff, in microseconds. It is the input's own if the faults are short. */
export const horizonAfterBackoff = (scenario: Scenario, input: Input): number => {
  const from = horizonBeginsAt(scenario, input)
  if (from === input.calmAt) return input.until
  const recovery = 1000 * Math.max(minSettleMillis(scenario), defaultStormOptions.settleMillis)
  // A scenario with a longer recovery phase needs all of it after a late message too.
  const stop = faultsStopAt(input)
  const afterLateMessage = stop > input.calmAt ? stop + 1000 * (scenario.storm?.settleMillis ?? 0) : 0
  return Math.max(input.until, Math.min(Math.max(from + recovery, afterLateMessage), maxRunMicros))
}

/**
 * The latest end of a run, in microseconds. The input's `until` suits the scenario's own parameters. With slower ones or an open end,
 * the recovery phase lasts at least the default time plus the `recoveryMillis` of its system. After a long run, a backlog gets that time
 * too, but no longer than it took to build up. After long faults, these times follow the backoff.
 */
export const horizonOf = (scenario: Scenario, input: Input): number => {
  const { size, operations, calmAt } = input
  const calls = operations.map(({ call }) => call as { readonly _tag: string })
  const millisWith = (size: ParameterValues) =>
    scenario.system.recoveryMillis?.(resolveSetup(scenario, { size }).parameters, calls) ?? 0
  const millis = millisWith(size)
  const from = horizonBeginsAt(scenario, input)
  const needed = from + 1000 * Math.ceil(defaultStormOptions.settleMillis + millis)
  const isLong = calmAt > 1000 * defaultStormOptions.settleMillis
  const forBacklog = isLong ? from + Math.min(calmAt, 1000 * Math.ceil(millis)) : 0
  const needsFullTime = scenario.hasOpenEnd === true || millis > millisWith({})
  const forWork = Math.min(needsFullTime ? needed : forBacklog, maxRunMicros)
  return Math.max(horizonAfterBackoff(scenario, input), forWork)
}
