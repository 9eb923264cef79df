/**
 * The shape of a lesson: predict, watch, break it, repair it, verify, and one sentence to take away.
 *
 * A lesson is data. It holds questions, but never says which answer is right: its run does. Whoever is wrong is shown another run,
 * in which the same answer is right.
 */

import type { Design, Size } from "#kit"
import { endedInError, formatInstant, inPart, type RunResult } from "#run"
import type { Family } from "#world"

/** A run: that of the lesson, but for what is named here. */
export interface RunSpec {
  readonly scenario?: string
  readonly design?: Design
  readonly parameters?: Size
  /** As `--faults` has them. They take the place of the scenario's own. */
  readonly faults?: string
  /** The operations that are left of the scenario's own, by their ids. */
  readonly operations?: readonly string[]
}

/** What a run shows: a figure, and how it is said. */
export interface Reading {
  readonly value: number
  readonly says: string
}

export type Measure = (result: RunResult) => Reading

export interface Answer {
  readonly says: string
  /** What is measured where it is right. Of all answers, the one nearest to what is measured is right. */
  readonly figure: number
  /** A run in which it is right. Only the answer that is right in the lesson's own run has none. */
  readonly rightIf?: RunSpec
  /** What is different there, or why it is right in the lesson's own run. */
  readonly because: string
}

export interface Question {
  readonly asks: string
  /** The run stands still here until somebody answers: a time, like `3s`. */
  readonly at: string
  readonly measured: Measure
  readonly answers: readonly Answer[]
}

/** Something to bring about with faults of one's own: as few as possible, and as short. */
export interface Challenge {
  readonly goal: string
  /** What the faults befall. */
  readonly on: RunSpec
  /** The figure to reach. */
  readonly reaches: readonly [measure: Measure, least: number]
  /** The only faults that count, where not all do. */
  readonly family?: Family
  /** The least trouble that is known to reach it, as `--faults` has it. */
  readonly par: string
  readonly hints: readonly [where: string, what: string]
}

/** Something to find out by choosing, with letters: steps in an order, or what to ask. The fewer, the better. */
export interface Puzzle {
  readonly goal: string
  /** The run that it is about, and from when on it is shown. */
  readonly on: RunSpec
  readonly at?: string
  readonly pieces: readonly string[]
  /** What is played for the chosen pieces, where they change the run. */
  readonly plays?: (chosen: readonly number[]) => RunSpec
  /** What the chosen pieces come to, in their order; 1 where that is it. */
  readonly comesTo: (chosen: readonly number[], result: RunResult) => Reading
  /** The fewest letters that are known to do. */
  readonly par: string
  readonly hints: readonly [where: string, what: string]
}

/** Another way to build it; or, where a lesson is about tests, another test. */
export interface Repair extends Omit<RunSpec, "scenario"> {
  readonly says: string
}

/** A design that a good test breaks. */
interface Flaw {
  /** What is wrong there. */
  readonly says: string
  readonly design: Design
}

/** What tells the repairs of a lesson apart. */
type Trials =
  | {
      /** Three storms over the whole system, by number. Together they break each repair that is not sound. */
      readonly storms: readonly [number, number, number]
      readonly flaws?: undefined
    }
  | {
      /** Where repairs are tests: a good one finds all three, and nothing under the sound design. */
      readonly flaws: readonly [Flaw, Flaw, Flaw]
      readonly storms?: undefined
    }

export type Lesson = LessonContent & Trials

interface LessonContent extends RunSpec {
  readonly title: string
  /** Who is on the stage, and what they do. */
  readonly scene: string
  readonly scenario: string
  /** The one that the lesson is about. */
  readonly invariant: string
  readonly questions: readonly Question[]
  readonly challenge: Challenge | Puzzle
  readonly repairs: readonly Repair[]
  /** What a repair costs. */
  readonly cost?: Measure
  readonly takeAway: string
  /** For whoever gives a talk: a line for each step. */
  readonly notes?: readonly string[]
}

const isLesson = (value: unknown): value is Lesson => {
  const each = value as Partial<Lesson> | null
  return typeof each === "object" && typeof each?.title === "string" && Array.isArray(each.questions)
}

export const lessonsIn = (module: object): readonly Lesson[] => Object.values(module).flat().filter(isLesson)

/**
 * A figure that the run's system measures, under the name that `run` tells it by, or in words of the lesson's own. Whose it is may be
 * left out: `keys moved` is also `4 to 5: keys moved`. Where there is nothing to measure, it is `none`, if that says something.
 */
export const figure =
  (name: string, says?: (value: number) => string, none = Number.NaN): Measure =>
  ({ figures }) => {
    const found = figures.find((each) => each.name === name || each.name.endsWith(`: ${name}`))
    if (found === undefined) return { value: none, says: says?.(none) ?? `${name}: nothing to measure` }
    const { value, unit } = found
    return { value, says: says?.(value) ?? `${name}: ${`${value} ${unit}`.trimEnd()}` }
  }

/** How many times as large one figure is as another. */
export const ratio =
  (over: string, under: string, says: (value: number) => string): Measure =>
  (result) => {
    const value = figure(over)(result).value / figure(under)(result).value
    return { value, says: says(value) }
  }

/** 1 where an invariant is violated, 0 where it is not. */
export const violations =
  (invariant: string): Measure =>
  (result) => {
    const { violation, exercised } = invariantOf(result, invariant)
    const state = exercised === 0 ? "was never checked" : endedInError(result) ? "has no verdict" : "holds"
    return violation === undefined
      ? { value: 0, says: `${invariant} ${state}` }
      : { value: 1, says: `${invariant} is broken at ${formatInstant(violation.at)} ms` }
  }

/** How an invariant fared, by the name that the whole world has for it. */
export const invariantOf = (
  { invariants, scenario }: RunResult,
  invariant: string,
): RunResult["invariants"][number] => {
  const found = invariants.find(({ part, name }) => inPart(part, name) === invariant)
  if (found === undefined) throw new Error(`${scenario.name} makes no invariant ${invariant}.`)
  return found
}
