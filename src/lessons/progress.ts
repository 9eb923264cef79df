/** A student's submission and progress in a lesson, the order of the steps, and the letters that label options. */
import { shellWord } from "#run"
import type { Lesson } from "./lesson.ts"

export interface Given {
  /** One letter per answered question. */
  readonly answers?: string
  /** The solution that reached the goal: faults in the syntax of `--faults`, or a puzzle's letters. */
  readonly solution?: string
  /** The letter of the last repair that was chosen. */
  readonly repair?: string
}

/** The saved state of a lesson: the submission so far, and where to resume. */
export interface Notes extends Given {
  /** The step to resume at. It is absent before the lesson starts and after it ends. */
  readonly next?: Step
  readonly isOver: boolean
  /** The wall-clock time spent on the lesson. */
  readonly seconds: number
}

export const noNotes: Notes = { isOver: false, seconds: 0 }

/** The progress with which a lesson opens. A finished lesson starts again, but keeps its best solution. */
export const beginning = (notes: Notes): Notes =>
  notes.isOver ? { ...noNotes, ...(notes.solution !== undefined && { solution: notes.solution }) } : notes

/** The progress after `step` is completed. */
export const after = (step: Step, { next: _, ...notes }: Notes): Notes => {
  const next = steps[steps.indexOf(step) + 1]
  return next === undefined ? { ...notes, isOver: true } : { ...notes, next }
}

/** The letter of an option by its index. `indexOfLetter` is the inverse, and returns -1 for anything but a letter. */
export const letterOf = (nth: number): string => String.fromCharCode(0x61 + nth)
export const placeOf = (letter: string): number => (/^[a-z]$/.test(letter) ? letter.charCodeAt(0) - 0x61 : -1)

/** The names of the steps, in order. */
export const steps = ["predict", "watch", "break it", "repair it", "verify", "take away"] as const
export type Step = (typeof steps)[number]

export const nameOf = (step: Step): string => `${steps.indexOf(step) + 1} ${step.toUpperCase()}`

/** The letters that label `options`. */
export const lettersOf = (options: readonly unknown[]): readonly string[] => options.map((_, nth) => letterOf(nth))

/** Whether the submitted answers and repair exist in the lesson. */
export const isGiven = ({ questions, repairs }: Lesson, { answers = "", repair }: Given): boolean =>
  answers.length <= questions.length &&
  [...answers].every((letter, nth) => questions[nth]?.answers[placeOf(letter)] !== undefined) &&
  (repair === undefined || repairs[placeOf(repair)] !== undefined)

/** The command line that grades a submission again, which a student can hand in. */
export const shared = (number: number, { answers = "", solution, repair }: Given): string =>
  [
    `npx snowglobe lesson ${number}`,
    ...(answers === "" ? [] : [`--answers ${answers}`]),
    ...(solution === undefined ? [] : [`--${/^[a-z]+$/.test(solution) ? "picks" : "faults"} ${shellWord(solution)}`]),
    ...(repair === undefined ? [] : [`--repair ${repair}`]),
  ].join(" ")
