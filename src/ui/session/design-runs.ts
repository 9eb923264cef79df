/** The designs with which a session's input has been run, and the labels that distinguish them. */

import type { Design } from "#simulator/kit"
import { type Input, type InvariantResult, resolveSetup, type Scenario } from "#simulator/run"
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
  readonly verdict: "violated" | "holds" | "unknown"
  /** The time of the first violation, in microseconds. */
  readonly violatedAt: number | undefined
  readonly results: readonly InvariantResult[]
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

/** Returns the choices that distinguish the designs. A single design is compared with the defaults. */
const distinguishingChoices = memoized(
  ({ designs, scenario }: { readonly designs: readonly Design[]; readonly scenario: Scenario }) =>
    differingChoices(designs.length > 1 ? designs : [defaultDesign(scenario), ...designs]),
)

/** Labels each run with the choices that distinguish it. The last run is the current one. */
export const labelRuns = (designRuns: readonly DesignRun[], scenario: Scenario): readonly DesignRunLabel[] => {
  const choices = distinguishingChoices({ designs: designRuns.map(({ design }) => design), scenario })
  return designRuns.map(({ design, verdict, violatedAt }, nth) => ({
    label: choices.map((choice) => `${choice}=${design[choice]}`).join(" ") || "default design",
    verdict,
    violatedAt,
    current: nth === designRuns.length - 1,
  }))
}
