/** Computes a scenario's views of a whole run in advance, so that the terminal UI can draw them while that run plays. */

import type { CardView, Input, Scenario } from "#simulator/run"
import type { Interruptible } from "#simulator/util"
import { invariantToExplain, violationOf } from "./analysis.ts"
import { subjectsOf } from "./cause.ts"
import { withoutSteps } from "./pins.ts"
import { Rerunner, read } from "./rerunner.ts"
import { followsScript, hasScriptedFaults, hasScriptedWorkload } from "./script.ts"

/** The views of a whole run, without the numbers of steps. */
export interface KnownViews {
  readonly views: readonly CardView[]
  /** The time of the violation, or else the end of the script, in microseconds. */
  readonly decidedAt: number
}

/** The input that shows the scenario's problem, and so sets the axes. It is undefined if the given input does that itself. */
const referenceFor = (scenario: Scenario, input: Input, isFix: boolean): Input | undefined => {
  const script = scenario.script(input.seed)
  // Such a script has its problem only with the user's faults.
  if (scenario.needsFault) return isFix ? { ...script, faults: input.faults } : undefined
  const differsOnlyInFaults = followsScript(scenario, input) && !hasScriptedFaults(scenario, input)
  return isFix || differsOnlyInFaults ? script : undefined
}

/**
 * The scenario's views of an input with the script's operations, under any design and faults, without a search for the cause. Their axes
 * are those of the script, and a design that avoids its violation is drawn as the fix. The result is undefined if the scenario has no card,
 * or if its views do not fit the run.
 */
export function* viewsInSteps(scenario: Scenario, input: Input): Interruptible<KnownViews | undefined> {
  const { card, expects } = scenario
  if (card === undefined || !hasScriptedWorkload(scenario, input)) return undefined
  const rerunner = new Rerunner(scenario)
  const result = yield* rerunner.traced(input)
  if (result === undefined) return undefined
  const isFix = expects === "violated" && result.verdict !== "violated" && !followsScript(scenario, input)
  const reference = referenceFor(scenario, input, isFix)
  const referenceRun = reference && (yield* rerunner.traced(reference))
  const flawed = referenceRun ?? result
  const run = yield* read(result)
  const problem = flawed === result ? run : yield* read(flawed)
  const violated = violationOf(flawed, invariantToExplain(flawed))
  const subjects = violated === undefined ? [] : subjectsOf(problem, violated).map(({ id }) => id)
  try {
    const views = card.views(run, { isFix, problem, subjects }).map(withoutSteps)
    return { views, decidedAt: violationOf(result, invariantToExplain(result))?.violation.at ?? input.calmAt }
  } catch {
    // The views look for events of the script, which another design or fault may prevent.
    return undefined
  }
}
