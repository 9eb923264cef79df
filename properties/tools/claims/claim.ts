/**
 * The types for writing down an article's claims. A claim is a statement that the article makes, and that a run can test under the
 * article's own conditions. Advice, anecdotes and arithmetic are not claims.
 */

import type { LessonMeasure, RunSpec } from "../../../src/lessons/lesson.ts"

/** The condition that a measured value must meet for a claim to be right. */
export interface Expected {
  readonly text: string
  readonly isMet: (value: number) => boolean
}

export const exactly = (expected: number): Expected => ({ text: `${expected}`, isMet: (value) => value === expected })
export const atMost = (max: number): Expected => ({ text: `at most ${max}`, isMet: (value) => value <= max })
export const atLeast = (min: number): Expected => ({ text: `at least ${min}`, isMet: (value) => value >= min })
export const about = (expected: number, tolerance: number): Expected => ({
  text: `${expected} ± ${tolerance}`,
  isMet: (value) => Math.abs(value - expected) <= tolerance,
})

/** A run of a scenario, and the value to measure in it. */
export interface Experiment extends RunSpec {
  readonly scenario: string
  /** Overrides the claim's measure. */
  readonly measure?: LessonMeasure
}

/** A claim is right if all its runs agree with it, imprecise if only the variation disagrees, and otherwise wrong. */
type Verdict = "right" | "imprecise" | "wrong"

export interface Claim {
  /** The heading of the article's section that makes the claim. */
  readonly section: string
  /** A faithful paraphrase of the claim, with its conditions. */
  readonly claims: string
  readonly measure: LessonMeasure
  readonly expects: Expected
  /** The run under the article's own conditions. */
  readonly asStated: Experiment
  /** A second run, under a condition that the article neither assumes nor excludes. `when` continues the word "if". */
  readonly variation?: Experiment & { readonly when: string }
  /** The last known verdict, so that a test notices when a change to a system alters it. */
  readonly verdict: Verdict
  /** One sentence on why the figures support or refute the claim. */
  readonly because: string
}

export interface Article {
  readonly title: string
  readonly claims: readonly Claim[]
}
