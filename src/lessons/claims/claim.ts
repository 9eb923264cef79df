/**
 * What the articles claim, and what decides whether it is so. A claim is data: its verdict is computed from runs, or from the article's
 * own numbers. The one that is written down is the latest one known, so that a change is noticed which alters what a system teaches.
 */
import type { Measure, Play, Reading } from "../lesson.ts"

/** What must be measured for a sentence to be right. */
export interface Expected {
  readonly says: string
  readonly isMet: (value: number) => boolean
}

export const exactly = (wanted: number): Expected => ({ says: `${wanted}`, isMet: (value) => value === wanted })
export const atMost = (most: number): Expected => ({ says: `at most ${most}`, isMet: (value) => value <= most })
export const atLeast = (least: number): Expected => ({ says: `at least ${least}`, isMet: (value) => value >= least })
/** Within a tenth, or as far off as is told. */
export const about = (wanted: number, off = wanted / 10): Expected => ({
  says: `about ${wanted}`,
  isMet: (value) => Math.abs(value - wanted) <= off,
})

/** A run of a scenario, and what is read off it. */
export interface Experiment extends Play {
  readonly scenario: string
  /** Where it is not that of the claim. */
  readonly measure?: Measure
}
/** What follows from numbers alone. It is worked out when it is judged: every command loads the claims. */
export interface Sum {
  readonly workOut: () => Reading
}

interface Sentence {
  /** The article and its line: `003:78`. */
  readonly at: string
  /** The sentence, in few words. */
  readonly claims: string
}

/** One that can be judged. */
export interface Claim extends Sentence {
  readonly measure?: Measure
  readonly expects: Expected
  /** Under the article's own conditions. */
  readonly so: Experiment | Sum
  /** With something else that the article leaves out. */
  readonly but?: { readonly when: string } & (Experiment | Sum)
  readonly verdict: Verdict
}

/** One that nothing here can measure, and why. */
export interface Unmeasured extends Sentence {
  readonly because: string
}

/** Right: with and without what the article leaves out. Imprecise: only under its own conditions. Wrong: not even then. */
export type Verdict = "right" | "imprecise" | "wrong"

export interface Article {
  readonly number: string
  readonly title: string
  readonly claims: readonly (Claim | Unmeasured)[]
}
