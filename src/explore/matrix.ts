/**
 * The matrix: every design against every invariant. A cell is the sound default, or one choice moved away from it (or a
 * pair that breaks something only together), judged in what a shake of the system plays; what is observed is set against
 * what the design declares.
 */

import { isDeepStrictEqual } from "node:util"
import * as Result from "effect/Result"
import type { Verdict } from "#consistency"
import { type Design, declarationOf, type System } from "#kit"
import { decodeToken, endedInError, firstViolated, type Input, type Scenario, wrongWith } from "#run"
import { inBatch, traced } from "#sim"
import { playOfBatch, runOfBatch, underBatch } from "./batch.ts"
import { shrink } from "./shrink/shrink.ts"
import { minExercisedRuns } from "./sweep.ts"

// biome-ignore lint/suspicious/noExplicitAny: systems of any vocabulary
type AnySystem = System<any, any>

/**
 * What a design declares about an invariant. A search must find a violation that is declared as `violated`. For `can-break`, a stored
 * token must show one. An `unspecified` invariant does not apply to the design, and is not checked.
 */
export type Declared = "holds" | "violated" | "can-break" | "unspecified"

/** A design that the matrix judges, and what it declares of each invariant. */
export interface Variant {
  /** What differs from the sound default; empty for the default itself. */
  readonly design: Design
  readonly declared: Readonly<Record<string, Declared>>
}

export interface Cell {
  readonly system: string
  readonly design: Design
  readonly invariant: string
  readonly declared: Declared
  readonly observed: Verdict
  /** How many runs were judged: up to the first violation, where there is one. */
  readonly runs: number
  /** In how many of them the invariant was put to the test. */
  readonly exercised: number
  readonly agrees: boolean
  /** An input that violates the invariant, if one is known. */
  readonly input?: Input
  /** Why an unspecified invariant does not apply. */
  readonly reason?: string
}

/** The cells of a variant; none where a run ended by a mistake instead of a verdict. */
export interface Judged {
  readonly cells: readonly Cell[]
  readonly defect?: { readonly input: Input; readonly line: string }
}

/** A design with what it declares about each invariant of its system. */
export const variantOf = (system: AnySystem, design: Design): Variant => {
  const { breaks, canBreak, unspecified } = declarationOf(system, design)
  const declared = (name: string): Declared => {
    if (breaks.includes(name)) return "violated"
    return Object.hasOwn(canBreak, name) ? "can-break" : Object.hasOwn(unspecified, name) ? "unspecified" : "holds"
  }
  return { design, declared: Object.fromEntries(system.invariants.map(({ name }) => [name, declared(name)])) }
}

/** Every variant of a system, the default first. */
export const variantsOf = (system: AnySystem): readonly Variant[] =>
  [
    {},
    ...Object.entries(system.designs).flatMap(([choice, { default: usual, values }]) =>
      Object.keys(values).flatMap((value) => (value === usual ? [] : [{ [choice]: value }])),
    ),
    ...(system.pairs ?? []).map(({ values }) => values),
  ].map((design) => variantOf(system, design))

/** The input of a stored counterexample, if it still violates the invariant under faults that the design tolerates. */
export const replayCounterexample = (storm: Scenario, token: string, invariant: string): Input | undefined => {
  const input = Result.getOrUndefined(decodeToken(token, [storm]))?.input
  if (input?.scenario !== storm.name || wrongWith(storm, input) !== undefined) return undefined
  const { verdict } = playOfBatch(storm, { input }, { only: invariant, stopAtViolation: true })
  return verdict === "violated" ? input : undefined
}

/** In how many runs a design is judged, unless somebody asks for more. Half of them are aimed, and show more than 300 storms do. */
export const usualMatrixRuns = 80
/** So many times as many are played at most where something has not been broken that is to break, or was hardly tested. */
const maxRunsFactor = 15

/** The stories that are told of a system under exactly this design, as its storm plays them. */
export const storiesOf = (scenarios: readonly Scenario[], storm: Scenario, { design }: Variant): readonly Input[] => {
  const [system] = Object.values(storm.parts).map((part) => part.system)
  return scenarios.flatMap((scenario) => {
    const { "": part, ...others } = scenario.parts
    if (part === undefined || part.system !== system || Object.keys(others).length > 0) return []
    if (!isDeepStrictEqual({ ...part.design }, { ...design })) return []
    const story = scenario.story(1)
    // The storm has another size of its own.
    const usual = Object.fromEntries(Object.entries(part.system.parameters).map(([name, each]) => [name, each.default]))
    return [{ ...story, scenario: storm.name, size: { ...usual, ...part.parameters, ...story.size } }]
  })
}

/** A run that broke an invariant, and how often that had been put to the test by then. */
interface ViolatingRun {
  readonly run: number
  readonly input: Input
  readonly exercised: number
}

/** How many candidates the token of a cell is worth: it is to be short, not the shortest, and nearly is after a few. */
const maxCandidates = 20
/** The token of so few calls and faults is short as it is; and where runs have few, they last longest. */
const fewLines = 20

const isLong = ({ operations, faults }: Input): boolean => operations.length + faults.length > fewLines

export interface VariantOptions {
  readonly seed: number
  readonly runs: number
  /** Stories that are told of this design: they are played first. */
  readonly known?: readonly Input[]
  /** Plays all runs, to see what else an unsound design breaks. */
  readonly keepGoing?: boolean
  /** Makes every long input short, for its token is told; else only those that were not expected to break anything. */
  readonly isTold?: boolean
  readonly onRun?: (run: number) => void
}

/**
 * Judges a variant on its system's storm. It stops once all that is declared broken has been seen broken and the rest was put to the
 * test often enough to be said to hold: where nothing is to break, in so many runs at least.
 */
export const judgeVariant = (
  scenario: Scenario,
  { design, declared }: Variant,
  { seed, runs, known = [], keepGoing = false, isTold = false, onRun }: VariantOptions,
): Judged => {
  const part = scenario.parts[""]
  const system = part?.system.name ?? scenario.name
  const { canBreak, unspecified } = declarationOf(part?.system ?? { designs: {} }, design)
  const names = Object.keys(declared)
  const exercised = new Map<string, number>(names.map((name) => [name, 0]))
  const brokenIn = new Map<string, ViolatingRun>()
  const isUnsound = Object.values(declared).some((each) => each === "violated" || each === "can-break")
  const least = Object.fromEntries(names.map((name) => [name, minExercisedRuns(scenario, name, runs)]))
  const isTested = (name: string) => (exercised.get(name) ?? 0) >= (least[name] ?? 0)
  const isSettled = (done: number) =>
    (done >= runs || (isUnsound && !keepGoing)) &&
    names.every(
      (name) => brokenIn.has(name) || (declared[name] === "holds" ? isTested(name) : declared[name] !== "violated"),
    )
  /** Run 0 is the story, which a token names in a word. */
  const shorter = ({ run, input }: ViolatingRun, invariant: string): Input =>
    run === 0 || (declared[invariant] === "violated" && !(isTold && isLong(input)))
      ? input
      : shrink(scenario, input, invariant, { most: maxCandidates, onTry: () => onRun?.(run), anyReason: true }).input
  return inBatch(() => {
    let done = 0
    const stories = isUnsound ? known : []
    const runOf = (nth: number) => {
      const told = stories[nth - 1]
      if (told !== undefined) return { input: underBatch(scenario, told, design) }
      return runOfBatch(scenario, { seed, design }, nth === 0 ? 0 : nth - stories.length)
    }
    for (; done < runs * maxRunsFactor && !isSettled(done); done++) {
      onRun?.(done)
      const next = runOf(done)
      const { input } = next
      const result = playOfBatch(scenario, next)
      if (endedInError(result)) {
        const again = traced(() => playOfBatch(scenario, { input }))
        const line = firstViolated(again)?.violation?.because ?? `${again.outcome}: ${again.defect}`
        return { cells: [], defect: { input, line } }
      }
      for (const { name, verdict, exercised: times } of result.invariants) {
        if (verdict === "unknown" || brokenIn.has(name)) continue
        if (times > 0) exercised.set(name, (exercised.get(name) ?? 0) + 1)
        if (verdict === "violated") brokenIn.set(name, { run: done, input, exercised: exercised.get(name) ?? 0 })
      }
    }
    return {
      cells: names.map((invariant): Cell => {
        const expected = declared[invariant] as Declared
        const cell = { system, design, invariant, declared: expected }
        if (expected === "unspecified") {
          const reason = unspecified[invariant]
          return { ...cell, observed: "unknown", runs: 0, exercised: 0, agrees: true, ...(reason && { reason }) }
        }
        if (expected === "can-break") {
          const input = replayCounterexample(scenario, canBreak[invariant] ?? "", invariant)
          const found = input !== undefined
          return {
            ...cell,
            observed: found ? "violated" : "unknown",
            runs: 1,
            exercised: Number(found),
            agrees: found,
            ...(found && { input }),
          }
        }
        const broken = brokenIn.get(invariant)
        const times = exercised.get(invariant) ?? 0
        const observed = broken !== undefined ? "violated" : isTested(invariant) ? "holds" : "unknown"
        const input = broken && shorter(broken, invariant)
        return {
          ...cell,
          observed,
          runs: broken === undefined ? done : broken.run + 1,
          exercised: broken?.exercised ?? times,
          agrees: expected === observed,
          ...(input !== undefined && { input }),
        }
      }),
    }
  })
}
