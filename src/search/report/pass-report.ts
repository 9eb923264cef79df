/**
 * The report of a batch without violations: how often each invariant was checked, which faults took effect, and how
 * close a violation came. An invariant that was checked too rarely is reported as unknown.
 */

import { claimOf, coveredBy, type ExhaustiveKind, rarelyChecked, requiredIn, warningsOf } from "#search"
import type { SafetyMargin, Verdict } from "#simulator/consistency"
import {
  asciiOnly,
  changedParametersOf,
  type DeadlineCounts,
  formatDuration,
  formatInstant,
  formatServiceLimits,
  nameOfFault,
  nodesAllowing,
  randomKinds,
  type Scenario,
  type ServiceLimits,
  targetsOf,
} from "#simulator/run"
import { beside, listed, plural, printable } from "#simulator/text"
import type { FaultKind } from "#simulator/world"
import { designChangesOf } from "./run-timeline.ts"

/** A batch without violations. */
export interface PassedBatch {
  readonly scenario: Scenario
  readonly seed: number
  readonly verdict: Exclude<Verdict, "violated">
  readonly runs: number
  /** For each invariant and each reason, the number of runs that did not check the invariant for that reason. */
  readonly unchecked: Readonly<Record<string, Readonly<Record<string, number>>>>
  /** How many client calls were started in all runs, and how many of them succeeded. */
  readonly calls: { readonly started: number; readonly succeeded: number }
  /** How many of those calls never returned. */
  readonly unreturned: number
  /** The number of runs in which calls stopped succeeding after a fault, and did not succeed again. */
  readonly stalled: number
  /** The number of runs for each final check that passed only on a retry, and for each fact that was read and not recorded. */
  readonly retriedChecks?: Readonly<Record<string, number>>
  readonly unrecordedFacts?: Readonly<Record<string, number>>
  /** The number of runs for each host name that was not found. */
  readonly unknownHosts?: Readonly<Record<string, number>>
  /** The number of runs for each warning, such as one about a function that is not simulated. */
  readonly warnings?: Readonly<Record<string, number>>
  /** The exits before any fault, and the deadlines with the number of runs in which a call met them. */
  readonly exits?: Readonly<Record<string, number>>
  readonly deadlines?: DeadlineCounts
  /** How mild the runs of a service were. */
  readonly limits?: ServiceLimits
  /** Why the verdict is unknown. */
  readonly inconclusive?: string
  /** The number of runs that checked each invariant. */
  readonly exercised: Readonly<Record<string, number>>
  /** How many faults of each kind took effect. */
  readonly faultsFired: Readonly<Record<string, number>>
  /** The value of each design choice. */
  readonly design: Readonly<Record<string, string>>
  /** How close each invariant came to a violation, if its checker measures that. */
  readonly closest?: Readonly<Record<string, SafetyMargin>>
  /** How many faults each type of event triggered, such as `sends Vote granted=true`. */
  readonly steps?: Readonly<Record<string, number>>
  /** The kind of fault, if the search was exhaustive. */
  readonly every?: ExhaustiveKind
  /** If set, the exhaustive search injected faults only after steps whose description contains this text. */
  readonly after?: string
  readonly planned?: number
}

const width = 80
const left = 10
const uncheckedIndent = 16
const signs = { holds: "✔", unknown: "?" } as const

/** Formats how close an invariant came to a violation. */
const formatMargin = (name: string, { what, at }: SafetyMargin): string => `${name}: ${what} (${formatInstant(at)} ms)`

interface PassOptions {
  readonly ascii?: boolean
  /** Leaves out the evidence, except for what limits the verdict. */
  readonly brief?: boolean
}

/** An invariant that was checked in less than this share of the runs gets a warning, even if that is enough for a pass. */
const fewRuns = 0.1

/** The text of the VERDICT section. */
const verdictOf = (batch: PassedBatch): string => {
  const { verdict, inconclusive, runs, exercised, every, after, planned = runs } = batch
  if (runs < planned) return `no violation in ${runs} of ${planned} runs; the search stopped before the rest`
  if (verdict === "unknown") {
    return `no violation, but the result is inconclusive: ${inconclusive}`
  }
  const checked = Object.keys(exercised).filter((name) => exercised[name] !== 0)
  if (every !== undefined) {
    const all = Object.keys(exercised)
    return `${claimOf(every, after)} ${all.length === 1 ? all[0] : checked.length < all.length ? "an invariant that was checked" : "an invariant"}`
  }
  const which =
    checked.length === Object.keys(exercised).length ? "every invariant" : "every invariant that the scenario is about"
  return `no violation, and ${which} was checked`
}

/** Names the invariants for which the pass is weak evidence. */
const cautionOf = (
  { runs, exercised }: PassedBatch,
  names: readonly string[],
  goals: readonly string[],
): string | undefined => {
  const never = names.filter((name) => (exercised[name] ?? 0) === 0)
  // A coverage goal (`sometimes`) is met by a single run.
  const rare = names.filter((name) => ![...never, ...goals].includes(name) && (exercised[name] ?? 0) < runs * fewRuns)
  const sentences = [
    ...(rare.length === 0 ? [] : [`Few runs checked ${listed(rare.map((name) => `${name} (${exercised[name]})`))}.`]),
    ...(never.length === 0 ? [] : [`No run checked ${listed(never)}.`]),
  ]
  return sentences.length === 0 ? undefined : sentences.join(" ")
}

/** The text of the CALLS section. The share is rounded down, so that 100 % means all calls. */
const formatCalls = ({ calls: { started, succeeded }, unreturned }: PassedBatch): string =>
  `${succeeded} of ${started} succeeded (${Math.floor((100 * succeeded) / started)} %)${unreturned === 0 ? "" : `, and ${unreturned} never returned`}`

/** The lines that say in how many runs an invariant was not checked, and why. */
const uncheckedLines = ({ unchecked }: PassedBatch, name: string): readonly string[] =>
  Object.entries(unchecked[name] ?? {})
    .sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1))
    .flatMap(([why, runs]) => beside("", `not in ${runs}: ${why}`, width, uncheckedIndent))

/** The text of the AIMED section: which types of events triggered faults, and which never did. */
const targetedLines = ({ scenario, steps = {} }: PassedBatch): readonly string[] => {
  // Over TCP, the types of events are those of segments, which say nothing about the program.
  if (scenario.system.usesTcp) return []
  const all = Object.entries(steps)
    .map(([step, times]) => [step.replace(/^records ~.*/, "changes its state"), times] as const)
    .sort(([, a], [, b]) => b - a)
  const never = all.filter(([, times]) => times === 0).map(([step]) => step)
  if (never.length === all.length) return []
  const max = all.slice(0, Math.min(3, all.length - never.length)).map(([step, times]) => `${step} ${times}`)
  return [
    `at ${all.length - never.length} of ${plural(all.length, "type")} of event; most often: ${max.join("; ")}`,
    ...(never.length === 0 ? [] : [`never aimed at: ${never.join("; ")}`]),
  ]
}

/** Advice for the author of a system that seems to have a leader, if the search could not aim at it. */
const hintOf = ({ scenario, every }: PassedBatch): string | undefined => {
  const { system } = scenario
  if (system.file === undefined || !system.mayHaveLeader || system.isTurningPoint || every !== undefined)
    return undefined
  return `If ${system.name} elects a leader, add \`leads\` to its definition. The search then aims faults at each new leader, and finds failover bugs much sooner.`
}

/** The kinds of faults that had no effect in a batch. It omits excluded kinds, faults on single messages, and kinds that cannot apply. */
export const kindsNeverFired = (scenario: Scenario, fired: Readonly<Record<string, number>>): readonly FaultKind[] =>
  randomKinds(targetsOf(scenario), scenario.faultLimits).filter((kind) => !fired[kind])

/** Says how mild a service's runs were, which kinds of faults the search left out, and how long the others lasted. A saved input can still have such a kind. */
const limitLines = ({ scenario, faultsFired, every, limits }: PassedBatch): readonly string[] => {
  const { excluded = [], duration } = scenario.faultLimits ?? {}
  const names = excluded
    .filter((kind) => nodesAllowing(kind, targetsOf(scenario)).length > 0)
    .map((kind) => `${nameOfFault(kind)}${faultsFired[kind] ? " (except in saved inputs)" : ""}`)
  const range = duration && [...new Set([duration.min, duration.max])].map(formatDuration).join(" to ")
  return [
    ...(limits === undefined ? [] : [formatServiceLimits(scenario, limits)]),
    ...(names.length === 0 ? [] : [`left out: ${names.join(", ")}`]),
    ...(range === undefined || every !== undefined ? [] : [`each generated fault lasted ${range}`]),
  ]
}

/** Formats the report of a batch without violations, in lines of at most 80 columns. */
export const formatPass = (batch: PassedBatch, { ascii, brief }: PassOptions = {}): readonly string[] => {
  const { scenario, seed, verdict, runs, exercised, faultsFired, design, closest = {} } = batch
  const { every, planned = runs } = batch
  const section = (heading: string, text: string, max?: number) => beside(` ${heading}`, text, width, left, max)
  const list = (heading: string, texts: readonly string[], max?: number) =>
    texts.flatMap((text, nth) => section(nth === 0 ? heading : "", text, max))
  const all = scenario.system.invariants
  // A run does not list the invariants that do not apply to its design, nor those that `--invariant` leaves out.
  const names = all.map(({ name }) => name).filter((name) => runs === 0 || Object.hasOwn(exercised, name))
  const rare = every === undefined ? rarelyChecked(scenario, batch, requiredIn(scenario, batch)) : []
  const evidence = names.flatMap((name) => {
    const needs = rare.find((each) => each.name === name)?.needs
    const checked = `${plural(exercised[name] ?? 0, "run").padStart(12)}  ${name}${needs === undefined ? "" : `   unknown: needs ${needs}`}`
    return brief && needs === undefined ? [] : [checked, ...uncheckedLines(batch, name)]
  })
  const goals = all.flatMap(({ name, kind }) => (kind === "sometimes" ? name : []))
  const caution = verdict === "holds" ? cautionOf(batch, names, goals) : undefined
  const hint = hintOf(batch)
  const fired = Object.entries(faultsFired)
    .filter(([, times]) => times > 0)
    .sort(([, a], [, b]) => b - a)
  const faults = brief
    ? `${fired.reduce((sum, [, times]) => sum + times, 0)} injected (${plural(fired.length, "kind")})`
    : fired.map(([kind, times]) => `${nameOfFault(kind)} ${times}`).join(", ")
  const never = fired.length > 0 || scenario.faultLimits?.isExplicit ? kindsNeverFired(scenario, faultsFired) : []
  const choices = Object.entries(design).map(([choice, value]) => `${choice}=${value}`)
  const chosen = brief ? designChangesOf(scenario, { design, size: {} }) : choices
  const parameters = changedParametersOf(scenario, scenario.fixed)
  const gap = brief ? [] : [""]
  const lines = [
    `${signs[verdict]} ${scenario.name} ${verdict === "holds" ? "holds" : "is unknown"} in ${plural(runs, "run")}, seed ${seed}`,
    ...(brief ? [] : beside("", scenario.summary, width, 2)),
    ...(chosen.length === 0 ? [] : section("DESIGN", chosen.join(" "))),
    ...(parameters.length === 0 ? [] : section("PARAMS", parameters.join(" "))),
    ...section("VERDICT", verdictOf(batch)),
    ...warningsOf(
      scenario,
      { retriedChecks: {}, unrecordedFacts: {}, unknownHosts: {}, warnings: {}, ...batch },
      design,
    ).flatMap((each) => section("WARNING", each)),
    ...(caution === undefined ? [] : section("CAUTION", caution)),
    ...(hint === undefined ? [] : section("HINT", hint)),
    ...(every === undefined ? [] : section("COVERED", coveredBy(every, runs, planned))),
    ...(evidence.length === 0 ? [] : [...gap, " EVIDENCE checked in", ...evidence, ...gap]),
    ...(batch.calls.started === 0 ? [] : section("CALLS", formatCalls(batch))),
    ...(every === undefined
      ? list("FAULTS", [
          fired.length === 0 ? "none" : faults,
          ...(never.length === 0 ? [] : [`never injected: ${never.map(nameOfFault).join(", ")}`]),
        ])
      : []),
    ...list("LIMITS", limitLines(batch)),
    ...(brief
      ? ["Add --verbose to see how often each invariant was checked."]
      : [
          ...list("AIMED", targetedLines(batch), 4),
          ...list(
            "CLOSEST",
            names.flatMap((name) => (closest[name] === undefined ? [] : formatMargin(name, closest[name]))),
          ),
        ]),
  ].map(printable)
  return ascii === true ? asciiOnly(lines) : lines
}
