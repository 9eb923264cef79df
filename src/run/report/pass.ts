/**
 * The report of a pass, the mirror of a failure's: what nobody broke, how often each invariant was put to the test, which
 * faults struck, and how near it came. A pass without evidence is none: what was hardly tested is *unknown*, and says so.
 */

import type { Margin, Verdict } from "#consistency"
import { printable } from "#text"
import { type FaultKind, faultKinds, strikesOneMessage } from "#world"
import { claimOf, coveredBy, type EveryKind } from "../aim/every.ts"
import { asciiOnly } from "../describe.ts"
import { formatInstant } from "../notation.ts"
import { formatOutside } from "../outer-state.ts"
import { beside, plural } from "../page.ts"
import { inPart } from "../resolve.ts"
import { nameOfFault } from "../say-fault.ts"
import type { Scenario } from "../scenario.ts"
import { leastExercised } from "../sweep.ts"

/** A batch of runs that broke nothing. */
export interface Held {
  readonly scenario: Scenario
  readonly seed: number
  readonly verdict: Exclude<Verdict, "violated">
  readonly runs: number
  /** Runs in which every invariant was judged, because the storm stayed within what the design tolerates. */
  readonly survivable: number
  /** In how many runs each invariant was put to the test. */
  readonly exercised: Readonly<Record<string, number>>
  /** How many faults of each kind changed something. */
  readonly faultsFired: Readonly<Record<string, number>>
  /** The choices of the design, as `--design` takes them. */
  readonly design: Readonly<Record<string, string>>
  /** Of each invariant that can say it, the nearest it came to being broken. */
  readonly closest?: Readonly<Record<string, Margin>>
  /** Of each kind of step that could be aimed at, how often it was struck. */
  readonly steps?: Readonly<Record<string, number>>
  /** Where single faults were played instead of storms, which, and how many runs that takes. */
  readonly every?: EveryKind
  /** Right after which steps they were, if not all. */
  readonly after?: string
  readonly planned?: number
}

const width = 80
const left = 10
const signs = { holds: "✔", unknown: "?" } as const

/** How near an invariant came to being broken, as one line. */
const formatMargin = (name: string, { what, at }: Margin): string => `${name}: ${what} (${formatInstant(at)} ms)`

interface PassOptions {
  readonly ascii?: boolean
  /** Tells of this invariant alone, in as few lines as a slide can hold. */
  readonly invariant?: string
}

/** What it means that nothing broke. */
const verdictOf = (
  { scenario, verdict, runs, survivable, exercised, every, after, planned = runs }: Held,
  invariant?: string,
) => {
  if (runs < planned) return `no violation in ${runs} of ${planned} runs; the search stopped before the rest`
  if (verdict === "unknown") {
    return `no violation, but the result is inconclusive: ${formatOutside(scenario) ?? "an invariant was checked too rarely"}`
  }
  if (every !== undefined) {
    const judged = Object.keys(exercised)
    return `${claimOf(every, after)} ${judged.length === 1 ? judged[0] : "an invariant"}`
  }
  return (
    `no violation, and ${invariant ?? "every invariant"} was checked; ` +
    `in ${plural(survivable, "run")} no check was skipped`
  )
}

/** Which steps were struck, and which never. */
const aimedAt = ({ steps = {} }: Held): readonly string[] => {
  const all = Object.entries(steps).sort(([, a], [, b]) => b - a)
  const never = all.filter(([, times]) => times === 0).map(([step]) => step)
  if (never.length === all.length) return []
  const most = all.slice(0, Math.min(3, all.length - never.length)).map(([step, times]) => `${step} ${times}`)
  return [
    `at ${all.length - never.length} of ${plural(all.length, "kind")} of step; most often: ${most.join("; ")}`,
    ...(never.length === 0 ? [] : [`never aimed at: ${never.join("; ")}`]),
  ]
}

export const formatPass = (held: Held, options: PassOptions = {}): readonly string[] => {
  const { scenario, seed, verdict, runs, exercised, faultsFired, design, closest = {} } = held
  const { every, planned = runs } = held
  const { ascii, invariant } = options
  const section = (heading: string, words: string, most?: number) => beside(` ${heading}`, words, width, left, most)
  const names = Object.entries(scenario.parts).flatMap(([as, { system }]) =>
    system.invariants.map(({ name }) => inPart(as, name)),
  )
  const told = invariant === undefined ? names : [invariant]
  const others = names.filter((name) => !told.includes(name))
  const fewest = Math.min(...others.map((name) => exercised[name] ?? 0))
  const evidence = told.map((name) => {
    const times = exercised[name] ?? 0
    const least = leastExercised(scenario, name, runs)
    const isThin = every === undefined && scenario.about.includes(name) && times < least
    const thin = isThin ? `   unknown: needs ${least}` : ""
    return `${plural(times, "run").padStart(12)}  ${name}${thin}`
  })
  const fired = Object.entries(faultsFired)
    .filter(([, times]) => times > 0)
    .sort(([, a], [, b]) => b - a)
  const never = (Object.keys(faultKinds) as FaultKind[]).filter(
    (kind) => !strikesOneMessage(kind) && (faultsFired[kind] ?? 0) === 0,
  )
  const chosen = Object.entries(design).map(([choice, value]) => `${choice}=${value}`)
  const lines = [
    `${signs[verdict]} ${scenario.name} ${verdict === "holds" ? "holds" : "is unknown"} in ${plural(runs, "run")}, seed ${seed}`,
    ...beside("", scenario.summary, width, 2),
    ...(chosen.length === 0 ? [] : section("DESIGN", chosen.join(" "))),
    ...section("VERDICT", verdictOf(held, invariant)),
    ...(every === undefined ? [] : section("COVERED", coveredBy(every, runs, planned))),
    "",
    " EVIDENCE checked in",
    ...evidence,
    ...(others.length === 0
      ? []
      : [`${plural(fewest, "run").padStart(12)}  or more: ${plural(others.length, "other invariant")}`]),
    "",
    ...(every === undefined
      ? section(
          "FAULTS",
          fired.length === 0 ? "none" : fired.map(([kind, times]) => `${nameOfFault(kind)} ${times}`).join(", "),
          invariant === undefined ? undefined : 2,
        )
      : []),
    ...(every !== undefined || fired.length === 0 || never.length === 0 || invariant !== undefined
      ? []
      : section("", `never injected: ${never.map(nameOfFault).join(", ")}`)),
    ...(invariant === undefined ? aimedAt(held) : []).flatMap((words, nth) =>
      section(nth === 0 ? "AIMED" : "", words, 4),
    ),
    ...Object.entries(closest)
      .filter(([name]) => told.includes(name))
      .flatMap(([name, margin], nth) => section(nth === 0 ? "CLOSEST" : "", formatMargin(name, margin))),
  ].map(printable)
  return ascii === true ? asciiOnly(lines) : lines
}
