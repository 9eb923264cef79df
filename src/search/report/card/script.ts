/** Compares an input with its scenario's script, because a written card describes only that script. */

import * as Result from "effect/Result"
import { canonicalJson, type Input, parseFaults, type RunResult, resolveSetup, type Scenario } from "#simulator/run"
import type { ViolatedInvariant } from "../analysis/happened-before.ts"

const isSame = (a: unknown, b: unknown): boolean => canonicalJson(a) === canonicalJson(b)

/** The faults that a card adds to the script of a `needsFault` scenario. */
export const addedFaults = ({ card }: Scenario): Input["faults"] =>
  card?.faults === undefined ? [] : Result.getOrThrowWith(parseFaults(card.faults), (line) => new Error(line))

/** Whether an input has the design, the parameters and the operations of the script, which the terminal UI may have extended. */
export const followsScript = (scenario: Scenario, input: Input): boolean => {
  if (scenario.fixed !== undefined) return false
  const script = scenario.script(input.seed)
  const settingsOf = (each: Input) => {
    const { design, parameters } = resolveSetup(scenario, each)
    return [design, parameters]
  }
  const { length } = script.operations
  return (
    input.strategy === script.strategy &&
    isSame(settingsOf(input), settingsOf(script)) &&
    isSame(input.operations.slice(0, length), script.operations)
  )
}

/** How long the workload of an extended script continues after the violation, in microseconds. */
const afterViolation = 1_000_000

/** Cuts an extended script soon after its violation, because the terminal UI extends scripts by hours. */
export const shortened = ({ scenario, input }: RunResult, { violation }: ViolatedInvariant): Input => {
  if (input.calmAt <= violation.at + afterViolation) return input
  const calmAt = Math.max(violation.at + afterViolation, scenario.script(input.seed).calmAt)
  if (calmAt >= input.calmAt) return input
  const isBefore = ({ at }: { readonly at: number }) => at < calmAt
  const [operations, faults] = [input.operations.filter(isBefore), input.faults.filter(isBefore)]
  return { ...input, operations, faults, calmAt, until: calmAt + input.until - input.calmAt }
}

/** Whether an input has the script's faults, as far as it lasts. */
export const hasScriptedFaults = (scenario: Scenario, { seed, faults, calmAt }: Input): boolean =>
  isSame(
    faults,
    scenario.script(seed).faults.filter(({ at }) => at < calmAt),
  )

/** Whether an input is exactly the script, although it may spell out the scenario's design. */
export const isScript = (scenario: Scenario, input: Input): boolean =>
  followsScript(scenario, input) &&
  isSame({ ...input, design: {}, size: {}, node: 0 }, { ...scenario.script(input.seed), design: {}, size: {}, node: 0 })

/** Whether an input has the script's operations and scheduling policy, under any design and faults. */
export const hasScriptedWorkload = (scenario: Scenario, { seed, strategy, operations }: Input): boolean => {
  const script = scenario.script(seed)
  return strategy === script.strategy && isSame(operations, script.operations)
}

/** Whether the written sentences fit an input that follows the script. If the user must inject the faults, only their kinds count. */
export const isWrittenFor = (scenario: Scenario, input: Input): boolean => {
  if (!scenario.needsFault) return isScript(scenario, input)
  const kindsOf = (faults: Input["faults"]) => faults.map(({ kind }) => kind).sort()
  return isSame(kindsOf(input.faults), kindsOf(addedFaults(scenario)))
}
