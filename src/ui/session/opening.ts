/**
 * The time at which a session first pauses, the question that it shows there, and whether its violation appears only
 * after the script ends.
 */
import type { InvariantSpec } from "#simulator/kit"
import { isByHand, type Scenario, type ScenarioOpening, type Traffic } from "#simulator/run"
import type { Fault } from "#simulator/world"

/** By default, a scenario opens this many microseconds before its first fault. */
const leadMicros = 100_000

/** The opening of a run with these faults. Its `at` is a time of the run, in microseconds. */
export const openingOf = (
  { opening }: Scenario,
  faults: readonly Fault[],
): { readonly at: number } & Pick<ScenarioOpening, "question" | "selects"> => {
  if (opening !== undefined) return { ...opening, at: Math.round(opening.at * 1000) }
  return {
    at: faults.length === 0 ? 0 : Math.max(0, Math.min(...faults.map(({ at }) => at)) - leadMicros),
    question:
      faults.length === 0
        ? "Press x. Does every invariant hold?"
        : "The script injects faults. Does every invariant hold?",
  }
}

/** Whether the scenario's violation can be detected only after faults have stopped. */
export const isViolatedOnlyAtEnd = ({ system, expects, about }: Scenario): boolean =>
  expects === "violated" &&
  system.invariants.some((each) => {
    const { atEnd } = each as Pick<InvariantSpec, "atEnd">
    return about.includes(each.name) && (each.kind === "eventually" || (atEnd !== undefined && !atEnd.isSecondCheck))
  })

/** By this time in milliseconds, the nodes of a quiet system have started and have elected their leaders. */
const quietOpeningMillis = 500

/** A scenario without the question and the card of its script. The controls prompt for its keys instead. */
export const quietScenario = ({ card: _, opening, ...scenario }: Scenario): Scenario => ({
  ...scenario,
  opening: { at: quietOpeningMillis, question: "", ...(opening?.selects && { selects: opening.selects }) },
})

/**
 * The traffic of a quiet session is off when it opens, but `SYSTEM/by-hand` can store its data before that. It has only writes and reads,
 * so that it leaves the members to the user.
 */
export const quietTraffic = (scenario: Scenario): Traffic => {
  const { write, read } = scenario.system.manual ?? {}
  return {
    switches: [isByHand(scenario) ? quietOpeningMillis * 1000 : 0],
    tags: write && read && [write._tag, read._tag],
  }
}
