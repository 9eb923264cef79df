/** Validation of inputs and faults from outside: typed by a user, read from a file, or recorded by older code. */

import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { formatUnknownName, quote } from "#simulator/text"
import { explicitEndOf, type Fault } from "#simulator/world"
import { targetsOf, validateDesignAndSize } from "../resolve.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { checkFault, formatFault, formatTime, nextOrdinal, parseFaults } from "./fault-syntax.ts"
import { type Input, maxRunMicros } from "./input.ts"
import { whyTooDeep, whyTooMany } from "./size-limits.ts"

/** Checks that an input is valid for a scenario. Returns a one-line error, or undefined. */
export const validateInput = (scenario: Scenario, input: Input): string | undefined => {
  const error = validateDesignAndSize(scenario, input)
  if (error !== undefined) return error
  const targets = targetsOf(scenario, input)
  for (const fault of input.faults) {
    const line = checkFault(fault, targets)
    if (line !== undefined) return line
  }
  const [nodes, clients] = [new Set(targets.nodes), new Set(targets.clients)]
  const unknownNode = input.core.find((node) => !nodes.has(node))
  if (unknownNode !== undefined)
    return formatUnknownName(unknownNode, targets.nodes, "node", " in the input's core (the nodes that recover)")
  const read = Schema.decodeUnknownOption(scenario.system.call)
  for (const { id, client, call } of input.operations) {
    if (!clients.has(client)) return formatUnknownName(client, targets.clients, "client", ` in operation ${quote(id)}`)
    const depth = whyTooDeep(call)
    if (depth !== undefined) return depth
    if (Option.isNone(read(call))) return `operation ${quote(id)} is not a valid call for ${scenario.name}`
  }
  return input.until > maxRunMicros
    ? `the run ends at ${formatTime(input.until)}, but a run lasts at most 24 hours`
    : undefined
}

/**
 * Names a call or a fault that the recovery phase would prevent, as a one-line error. This is for inputs that are written by hand: a
 * token of the terminal UI keeps the rest of its script.
 */
export const whyIgnored = ({ operations, faults, calmAt, until }: Input): string | undefined => {
  // The run was cut on purpose, and has no recovery phase.
  if (until <= calmAt) return undefined
  const [first] = [
    ...operations.filter(({ at }) => at > calmAt).map(({ id, at }) => `the call ${id} at ${formatTime(at)}`),
    ...faults.filter(({ at }) => at >= calmAt).map((fault) => `the fault ${formatFault(fault)}`),
  ]
  return first && `${first} comes after calmAt at ${formatTime(calmAt)}, when calls and faults stop; raise calmAt`
}

/** How long the recovery phase is postponed for a late fault without a duration, in microseconds. */
const defaultLateFaultDuration = 1_000_000

/** The earliest start of the recovery phase, from `calmAt` on, that cuts none of these faults short. Times are in microseconds. */
export const calmAfter = (faults: readonly Fault[], calmAt: number): number =>
  Math.max(
    calmAt,
    ...faults.map((fault) =>
      Math.max(
        explicitEndOf(fault),
        fault.at >= calmAt && fault.for === undefined ? fault.at + defaultLateFaultDuration : 0,
      ),
    ),
  )

/** Adds faults to an input. The recovery phase keeps its length, and is postponed until they have ended. */
export const addFaults = (input: Input, faults: readonly Fault[]): Input => {
  const calmAt = calmAfter(faults, input.calmAt)
  return { ...input, faults: [...input.faults, ...faults], calmAt, until: input.until + calmAt - input.calmAt }
}

/**
 * Adds the faults in a `--faults` value to an input, as `addFaults` does; `none` removes all faults. If `endIsGiven`, the end of the run
 * stays, and the faults must end by then. Fails with a one-line error.
 */
export const withFaults = (
  scenario: Scenario,
  input: Input,
  text: string,
  endIsGiven = false,
): Result.Result<Input, string> => {
  if (text.trim() === "none") return Result.succeed({ ...input, faults: [] })
  const parsed = parseFaults(text, nextOrdinal(input.faults))
  if (Result.isFailure(parsed)) return Result.fail(parsed.failure)
  const faults = parsed.success
  const targets = targetsOf(scenario, input)
  const end = formatTime(input.until)
  for (const fault of faults) {
    const error = checkFault(fault, targets)
    if (error !== undefined) return Result.fail(error)
    const { kind, at } = fault
    const lasts = `${quote(formatFault(fault))} lasts until ${formatTime(explicitEndOf(fault))}`
    if (at > maxRunMicros) return Result.fail(`${kind} at ${formatTime(at)} is too late; a run lasts at most 24 hours`)
    if (!endIsGiven) {
      if (addFaults(input, [fault]).until > maxRunMicros)
        return Result.fail(`${lasts}, but a run lasts at most 24 hours, including its recovery phase`)
    } else if (at >= input.until) {
      return Result.fail(`${kind} at ${formatTime(at)} would come after the end of the run at ${end}`)
    } else if (explicitEndOf(fault) > input.until) {
      return Result.fail(`${lasts}, but the run ends at ${end}; shorten the fault, or raise --until`)
    }
  }
  const added = addFaults(input, faults)
  const excess = faults.length === 0 ? undefined : whyTooMany("faults", added.faults.length)
  if (excess !== undefined) return Result.fail(excess)
  const until = endIsGiven ? input.until : added.until
  return Result.succeed({ ...added, calmAt: Math.min(added.calmAt, until), until })
}
