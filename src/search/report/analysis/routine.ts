/** Decides which of a system's `routine` events the report of one violation leaves out. */

import { type Entry, Kind } from "#simulator/kernel"
import { isStateFact, type Routine } from "#simulator/kit"
import type { RunResult } from "#simulator/run"
import { flawedChoicesOf } from "../card/fix.ts"
import { proofOf, type ViolatedInvariant } from "./happened-before.ts"
import type { RunSteps } from "./steps.ts"

/** Returns a test for the routine entries of a run, or undefined if its system lists none. */
export const routineIn = (
  { scenario, input, trace }: RunResult,
  violated: ViolatedInvariant,
  steps: RunSteps,
): ((entry: Entry) => boolean) | undefined => {
  const { routine } = scenario.system
  if (routine === undefined) return undefined
  const tagOf = (entry: Entry): string => Object(steps.originOf(entry).value)._tag
  const flaws = flawedChoicesOf(scenario, input).map(({ name }) => name)
  const evidence = proofOf(violated)
    .map((index) => steps.originOf(trace.entry(index)))
    .filter(({ kind }) => kind === Kind.fact || kind === Kind.send)

  // An invariant belongs to the layer that all its evidence comes from. That also works for a user's own invariant.
  const isLayerOfViolation = ({ tags, choices }: Routine): boolean => {
    if (choices === undefined) return false
    if (choices.some((choice) => flaws.includes(choice))) return true
    return evidence.length > 0 && evidence.every((entry) => tags.includes(tagOf(entry)))
  }
  const hidden = new Set(routine.filter((each) => !isLayerOfViolation(each)).flatMap(({ tags }) => tags))
  // The usage of a node's CPU and disk has no Schema, and is routine in every system.
  return (entry) => (isStateFact(entry.value) ? entry.value.name === "busy" : hidden.has(tagOf(entry)))
}
