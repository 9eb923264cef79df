/** What a learner gave in a lesson. It is a command line as well, so whoever is shown a score can have it judged anew. */
import { shellWord } from "#run"
import type { Lesson } from "./lesson.ts"

export interface Given {
  /** A letter for each question that was answered. */
  readonly answers?: string
  /** What reached the goal: faults as `--faults` has them, or letters. */
  readonly solution?: string
  /** The letter of the last repair that was chosen. */
  readonly repair?: string
}

/** What is remembered of a lesson: where it goes on, and what was given so far. */
export interface Notes extends Given {
  /** Absent before it has begun, and once it is over. */
  readonly next?: Step
  readonly isOver: boolean
  /** How long it has taken. */
  readonly seconds: number
}

export const noNotes: Notes = { isOver: false, seconds: 0 }

/** With what notes a lesson begins: anew once it is over, though a score that was reached stays. */
export const beginning = (notes: Notes): Notes =>
  notes.isOver ? { ...noNotes, ...(notes.solution !== undefined && { solution: notes.solution }) } : notes

/** The notes once a step is done. */
export const after = (step: Step, { next: _, ...notes }: Notes): Notes => {
  const next = steps[steps.indexOf(step) + 1]
  return next === undefined ? { ...notes, isOver: true } : { ...notes, next }
}

/** The letter of an answer or a repair by its place, and the place of a letter; -1 where it is none. */
export const letterOf = (nth: number): string => String.fromCharCode(0x61 + nth)
export const placeOf = (letter: string): number => (/^[a-z]$/.test(letter) ? letter.charCodeAt(0) - 0x61 : -1)

/** The order of the steps, and what each is called. */
export const steps = ["predict", "watch", "break it", "repair it", "verify", "take away"] as const
export type Step = (typeof steps)[number]

export const nameOf = (step: Step): string => `${steps.indexOf(step) + 1} ${step.toUpperCase()}`

/** The letters that answer something in a lesson. */
export const lettersOf = (options: readonly unknown[]): readonly string[] => options.map((_, nth) => letterOf(nth))

/** Whether a lesson has such answers and such a repair. */
export const isGiven = ({ questions, repairs }: Lesson, { answers = "", repair }: Given): boolean =>
  answers.length <= questions.length &&
  [...answers].every((letter, nth) => questions[nth]?.answers[placeOf(letter)] !== undefined) &&
  (repair === undefined || repairs[placeOf(repair)] !== undefined)

/** What somebody gave in a lesson, as a line to share. */
export const shared = (number: number, { answers = "", solution, repair }: Given): string =>
  [
    `npx snowglobe lesson ${number}`,
    ...(answers === "" ? [] : [`--answers ${answers}`]),
    ...(solution === undefined ? [] : [`--${/^[a-z]+$/.test(solution) ? "picks" : "faults"} ${shellWord(solution)}`]),
    ...(repair === undefined ? [] : [`--repair ${repair}`]),
  ].join(" ")
