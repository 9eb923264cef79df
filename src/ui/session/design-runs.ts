/** The designs that an input was played under, and what to call them side by side. */

import type { Design } from "#kit"
import { type InvariantResult, inPart, type Scenario } from "#run"
import { memoized } from "../deep-equal.ts"

/** A design that the same input was played under, and what came of it. */
export interface DesignRun {
  /** Every choice. */
  readonly design: Design
  /** What an input says of it: only what differs from the scenario's own. */
  readonly chosen: Design
  readonly verdict: "violated" | "holds" | "unknown"
  /** When it broke, in microseconds. */
  readonly brokeAt: number | undefined
  /** How each invariant stood. */
  readonly results: readonly InvariantResult[]
}

/** What is said of a designRun beside others. */
export interface DesignRunLabel extends Pick<DesignRun, "verdict" | "brokeAt"> {
  /** Only the choices that tell it from the others; and how many they are. */
  readonly label: string
  readonly brief: string
  readonly current: boolean
}

export const sameDesign = (left: Design, right: Design): boolean => choicesApart([left, right]).length === 0

/** The choices in which designs differ from each other. */
export const choicesApart = ([first = {}, ...others]: readonly Design[]): readonly string[] =>
  Object.keys(first).filter((choice) => others.some((design) => design[choice] !== first[choice]))

const usualDesign = ({ parts }: Scenario): Design =>
  Object.fromEntries(
    Object.entries(parts).flatMap(([as, { system }]) =>
      Object.entries(system.designs).map(([choice, { default: value }]) => [inPart(as, choice), value]),
    ),
  )

/** The choices that tell designs apart, or one alone from the sound defaults. */
const toldOf = memoized(({ designs, scenario }: { readonly designs: readonly Design[]; readonly scenario: Scenario }) =>
  choicesApart(designs.length > 1 ? designs : [...designs, usualDesign(scenario)]),
)

/** Runs of designs by what tells them apart. The last one is current. */
export const labelRuns = (designRuns: readonly DesignRun[], scenario: Scenario): readonly DesignRunLabel[] => {
  const told = toldOf({ designs: designRuns.map(({ design }) => design), scenario })
  return designRuns.map(({ design, verdict, brokeAt }, nth) => ({
    label: told.map((choice) => `${choice}=${design[choice]}`).join(" ") || "default design",
    brief: told.length === 1 ? "1 choice" : `${told.length} choices`,
    verdict,
    brokeAt,
    current: nth === designRuns.length - 1,
  }))
}
