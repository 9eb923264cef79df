/** The designs with which a session's input has been run, and the labels that distinguish them. */

import type { Design } from "#simulator/kit"
import { type Input, type InvariantResult, type ReplayOutcome, resolveSetup, type Scenario } from "#simulator/run"
import { memoized } from "#simulator/util"

/** Returns the values of all parameters and choices of an input, by name. A parameter with the name of a choice gets a suffix. */
export const settingsOf = (scenario: Scenario, input: Input): Design => {
  const { parameters, design } = resolveSetup(scenario, input)
  const values = Object.entries(parameters).map(([name, value]) => [
    name in design ? `${name} (parameter)` : name,
    String(value),
  ])
  return { ...Object.fromEntries(values), ...design }
}

/** The result of running the session's input with one design. */
export interface DesignRun {
  /** The values of all choices and parameters. */
  readonly design: Design
  /** The same, as the input records them. */
  readonly chosen: Pick<Input, "design" | "size" | "core">
  /** The `delay` of the session in this run, in microseconds. */
  readonly delay: number
  readonly verdict: ReplayOutcome
  /** The time of the first violation, in microseconds. */
  readonly violatedAt: number | undefined
  readonly results: readonly InvariantResult[]
}

/** The verdict of a run in progress. It holds once one of the `subjects` was checked. */
export const verdictSoFar = (results: readonly InvariantResult[], subjects: readonly string[]): ReplayOutcome => {
  if (results.some(({ verdict }) => verdict === "violated")) return "violated"
  const isChecked = ({ name, tested, kind }: InvariantResult) =>
    subjects.includes(name) && tested !== undefined && kind !== "eventually"
  return results.some(isChecked) ? "holds" : "unknown"
}

/** The summary of a `DesignRun` that the header shows. */
export interface DesignRunLabel extends Pick<DesignRun, "verdict" | "violatedAt"> {
  /** The choices that distinguish this design from the others. */
  readonly label: string
  readonly current: boolean
}

export const sameDesign = (left: Design, right: Design): boolean => differingChoices([left, right]).length === 0

/** Returns the choices in which the designs differ. */
export const differingChoices = ([first = {}, ...others]: readonly Design[]): readonly string[] =>
  Object.keys(first).filter((choice) => others.some((design) => design[choice] !== first[choice]))

/** The default choices of a scenario's system, with the scenario's own parameters. */
const defaultDesign = (scenario: Scenario): Design => ({
  ...settingsOf(scenario, scenario.script(1)),
  ...Object.fromEntries(Object.entries(scenario.system.designs).map(([choice, { default: value }]) => [choice, value])),
})

/** Returns the choices in which a design differs from the defaults. */
const changedChoices = memoized(({ design, scenario }: { readonly design: Design; readonly scenario: Scenario }) =>
  differingChoices([defaultDesign(scenario), design]),
)

/** The runs of a session, of which the last is the current one. */
export interface ComparedRuns {
  readonly scenario: Scenario
  readonly designRuns: readonly DesignRun[]
  /** The choices in which the user has last compared designs. They outlast the other runs, so that a label keeps them. */
  readonly comparedChoices: readonly string[]
}

/** Labels each run with its values of the compared choices. The label of a single run also has all its changes to the defaults. */
export const labelRuns = ({ scenario, designRuns, comparedChoices }: ComparedRuns): readonly DesignRunLabel[] =>
  designRuns.map(({ design, verdict, violatedAt }, nth) => {
    const isCompared = designRuns.length > 1 && comparedChoices.length > 0
    const changed = isCompared ? [] : changedChoices({ design, scenario })
    const choices = Object.keys(design).filter((choice) => comparedChoices.includes(choice) || changed.includes(choice))
    return {
      label: choices.map((choice) => `${choice}=${design[choice]}`).join(" ") || "default design",
      verdict,
      violatedAt,
      current: nth === designRuns.length - 1,
    }
  })
