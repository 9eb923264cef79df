/** An input with the faults that a person spells: each is refused in one line where it cannot be meant. */
import * as Result from "effect/Result"
import { targetsOf } from "../resolve.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { checkFault, formatTime, nextOrdinal, parseFaults } from "./fault-syntax.ts"
import { type Input, latest } from "./input.ts"

/** How long a fault lasts that is spelled without a duration after the story's calm, and makes that wait, in microseconds. */
const lingering = 1_000_000

/**
 * The input with these faults besides its own, or with none at all where they are spelled `none`. The calm waits for what was
 * spelled, and the end with it, unless somebody said when the end is.
 */
export const withFaults = (
  scenario: Scenario,
  input: Input,
  spelled: string,
  endIsGiven = false,
): Result.Result<Input, string> => {
  if (spelled.trim() === "none") return Result.succeed({ ...input, faults: [] })
  const parsed = parseFaults(spelled, nextOrdinal(input.faults))
  if (Result.isFailure(parsed)) return Result.fail(parsed.failure)
  const faults = parsed.success
  const targets = targetsOf(scenario, input)
  for (const fault of faults) {
    const wrong = checkFault(fault, targets)
    if (wrong !== undefined) return Result.fail(wrong)
    const { kind, at } = fault
    if (at > latest) return Result.fail(`${kind} at ${formatTime(at)} is too late; a run lasts at most 24 hours`)
    if (endIsGiven && at >= input.until) {
      return Result.fail(
        `${kind} at ${formatTime(at)} would come after the end of the run at ${formatTime(input.until)}`,
      )
    }
  }
  const late = faults.filter(({ at }) => at >= input.calmAt)
  const calmAt = Math.max(input.calmAt, ...late.map((fault) => Math.min(fault.at + (fault.for ?? lingering), latest)))
  const until = endIsGiven ? input.until : input.until + calmAt - input.calmAt
  return Result.succeed({ ...input, faults: [...input.faults, ...faults], calmAt: Math.min(calmAt, until), until })
}
