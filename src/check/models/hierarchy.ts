/**
 * Checks a history against the hierarchy of consistency models, from linearizability down to the session guarantees.
 *
 * The names and implications follow Viotti & Vukolić (2016). PRAM does not imply writes follow reads (Brzezinski et
 * al., 2004), and causal consistency and causal convergence are incomparable (Bouajjani et al., 2017).
 */

import { checkLinearizable, register } from "#consistency"
import { fill } from "#text"
import { checkCausal, checkCausalConvergence, checkWeaklyCausal } from "./causal.ts"
import { type Finding, noViolation, violation } from "./finding.ts"
import { formatAccess } from "./format.ts"
import type { AccessHistory } from "./relations.ts"
import { checkSequential } from "./sequential.ts"
import {
  checkMonotonicReads,
  checkMonotonicWrites,
  checkPram,
  checkReadYourWrites,
  checkWritesFollowReads,
} from "./session-guarantees.ts"
import { checkStaleness, type StalenessFinding, type StalenessOptions } from "./staleness.ts"

/** The models, from the strongest to the weakest. */
export const consistencyModels = [
  "linearizable",
  "sequential",
  "causally convergent",
  "causal",
  "weakly causal",
  "PRAM",
  "writes follow reads",
  "monotonic writes",
  "monotonic reads",
  "read your writes",
  "bounded staleness",
] as const
export type ConsistencyModel = (typeof consistencyModels)[number]

/** The models that each model directly implies. */
export const implied: Readonly<Record<ConsistencyModel, readonly ConsistencyModel[]>> = {
  linearizable: ["sequential", "bounded staleness"],
  sequential: ["causally convergent", "causal"],
  "causally convergent": ["weakly causal", "PRAM", "writes follow reads"],
  causal: ["weakly causal", "PRAM", "writes follow reads"],
  "weakly causal": ["read your writes"],
  PRAM: ["monotonic writes", "monotonic reads", "read your writes"],
  "writes follow reads": [],
  "monotonic writes": [],
  "monotonic reads": [],
  "read your writes": [],
  "bounded staleness": [],
}

export interface HierarchyOptions extends StalenessOptions {
  /** The step budget of each search. When it runs out, the verdict is `unknown`. */
  readonly steps?: number
}

export interface ModelFinding extends Finding {
  readonly name: ConsistencyModel
}

export interface HierarchyResult {
  readonly models: readonly ModelFinding[]
  /** The maximum staleness of a read, in the history's unit of time. */
  readonly staleness: number
}

const linearizableFinding = (
  history: AccessHistory,
  { initial, steps, formatTime = String }: HierarchyOptions,
): Finding => {
  const exercised = history.filter(({ input, outcome }) => input._tag === "read" && outcome._tag === "ok").length
  const result = checkLinearizable(register(initial), history, steps === undefined ? {} : { steps })
  if (result.verdict === "holds") return noViolation(exercised)
  if (result.verdict === "unknown") return noViolation(exercised, [`Gave up after ${result.steps} steps.`])
  const involved = new Set<unknown>([...result.evidence, ...result.written])
  const evidence = history.filter((each) => involved.has(each))
  return violation(
    exercised,
    evidence.map(({ id }) => id),
    [
      ...evidence.map((each) => `${formatAccess(each)}, ${formatInterval(each, formatTime)}.`),
      "No order of these, each between its call and its return, explains what was read.",
    ],
  )
}

const formatInterval = (
  { calledAt, returnedAt, outcome }: AccessHistory[number],
  formatTime: (instant: number) => string,
): string =>
  outcome._tag === "ok"
    ? `from ${formatTime(calledAt)} to ${formatTime(returnedAt)}`
    : `at ${formatTime(calledAt)} or at any time after`

export type Findings = Readonly<Record<ConsistencyModel, Finding>> & { readonly "bounded staleness": StalenessFinding }

/** The finding of each checker, before implications are applied. */
export const findings = (history: AccessHistory, options: HierarchyOptions = {}): Findings => ({
  linearizable: linearizableFinding(history, options),
  sequential: checkSequential(history, options),
  "causally convergent": checkCausalConvergence(history, options),
  causal: checkCausal(history, options),
  "weakly causal": checkWeaklyCausal(history, options),
  PRAM: checkPram(history, options),
  "writes follow reads": checkWritesFollowReads(history, options),
  "monotonic writes": checkMonotonicWrites(history, options),
  "monotonic reads": checkMonotonicReads(history, options),
  "read your writes": checkReadYourWrites(history, options),
  "bounded staleness": checkStaleness(history, options),
})

/**
 * Propagates verdicts along implications: a model is violated if a weaker one is, and holds if a stronger one does.
 * This matters if a search gave up, or if the clock is too coarse to order the operations of a session.
 */
const applyImplications = (
  found: Readonly<Record<ConsistencyModel, Finding>>,
): Readonly<Record<ConsistencyModel, Finding>> => {
  const known: Record<ConsistencyModel, Finding> = { ...found }
  for (const name of consistencyModels.toReversed()) {
    const weaker = implied[name].find((each) => known[each].verdict === "violated")
    if (weaker === undefined || known[name].verdict === "violated") continue
    const { evidence, because } = known[weaker]
    known[name] = violation(known[name].exercised, evidence, [
      ...because,
      `So it is not ${weaker}, which it has to be.`,
    ])
  }
  for (const name of consistencyModels) {
    for (const weaker of known[name].verdict === "holds" ? implied[name] : []) {
      if (known[weaker].verdict === "unknown") known[weaker] = noViolation(known[weaker].exercised)
    }
  }
  return known
}

/** Checks every consistency model, and returns the verdicts from the strongest to the weakest. */
export const checkHierarchy = (history: AccessHistory, options: HierarchyOptions = {}): HierarchyResult => {
  const found = findings(history, options)
  const known = applyImplications(found)
  return {
    models: consistencyModels.map((name) => ({ name, ...known[name] })),
    staleness: found["bounded staleness"].staleness,
  }
}

// Formatting of the verdicts.

const width = 80

const glyphs = { holds: "✔", violated: "✗", unknown: "?" } as const

/**
 * Formats the verdict on each model, strongest first, and then the numbered argument for the first violation. The
 * output is deterministic and at most 80 columns wide. `formatDuration` formats a duration in the history's unit.
 */
export const explainHierarchy = (
  { models, staleness }: HierarchyResult,
  formatDuration: (span: number) => string = String,
): readonly string[] => {
  const verdicts = models.map(({ name, verdict }) => {
    const spelled =
      name === "bounded staleness" && verdict !== "unknown" && staleness > 0
        ? ` (${formatStaleness(staleness, formatDuration)})`
        : ""
    return `${name} ${glyphs[verdict]}${spelled}`
  })
  const first = models.find(({ verdict }) => verdict === "violated")
  return [...fill(verdicts, " · ", width), ...(first === undefined ? [] : formatReasons(first))]
}

const formatStaleness = (staleness: number, formatDuration: (span: number) => string): string =>
  Number.isFinite(staleness) ? formatDuration(staleness) : "no bound"

const formatReasons = ({ name, because }: ModelFinding): readonly string[] => [
  `${name} ${glyphs.violated} because`,
  ...because.flatMap((description, nth) =>
    fill(description.split(" "), " ", width - 4).map(
      (line, at) => `${at === 0 ? `${nth + 1}`.padStart(2) : "  "}  ${line}`,
    ),
  ),
]
