/** What is said in a lesson, wherever it is given: on the stage, or as text. */
import type { Reply } from "./answers.ts"
import { isLess, parOf, sayTrouble, scoreOf } from "./challenge.ts"
import { type Notes, nameOf } from "./given.ts"
import type { Lesson, Reading, Repair } from "./lesson.ts"
import { atPeace, type Fate, isPassed, type Played } from "./played.ts"

/** Whether an answer is right, and why. */
export const sayReply = ({ isRight, right, reading }: Reply): string => {
  const verdict = isRight === undefined ? "" : isRight ? "Right: " : "Wrong. The answer: "
  return `${verdict}${right.says} (${reading.says}). The reason: ${right.because}.`
}

/** The run in which an answer is right that was wrong. */
export const sayRefuted = ({ refuted }: Reply): string | undefined =>
  refuted && `“${refuted.answer.says}” is right ${refuted.answer.because}: ${refuted.reading.says}.`

/** What a repair costs while nothing goes wrong. */
export const costOf = (played: Played, lesson: Lesson, repair: Repair): Reading | undefined =>
  lesson.cost?.(played.run(lesson, atPeace(lesson, repair)))

/** How it is said what repairs are put to, and what becomes of one. */
export const trialWords = ({ flaws }: Lesson) =>
  flaws === undefined
    ? {
        asks: "Which repair survives three runs with random faults?",
        waits: "The three runs are in progress …",
        fails: "does not survive",
        passes: "survives all three",
      }
    : {
        asks: "Three designs have a flaw each. Which test finds all three?",
        waits: "The test is running …",
        fails: "is not enough",
        passes: "finds all three",
      }

/** How a repair fared in each of its trials, as far as that is known. */
export const sayFates = (lesson: Lesson, fates: readonly (Fate | undefined)[]): string =>
  fates.map((fate) => (fate === undefined ? "·" : isPassed(lesson, fate) ? "✔" : "✗")).join(" ")

/** The first trial in which a repair failed, if it is known by now, and why. */
export const failureIn = (
  lesson: Lesson,
  fates: readonly (Fate | undefined)[],
): { readonly nth: number; readonly says: string } | undefined => {
  const nth = fates.findIndex((fate) => fate !== undefined && !isPassed(lesson, fate))
  if (nth < 0) return undefined
  const flaw = lesson.flaws?.[nth]
  return {
    nth,
    says: flaw === undefined ? `a run violates ${fates[nth]?.broken?.invariant}` : `it passes where ${flaw.says}`,
  }
}

/** How far somebody has come in a lesson, and how well. */
export const sayNotes = (played: Played, lesson: Lesson, { next, isOver, solution }: Notes): string => {
  const score = solution === undefined ? undefined : scoreOf(played, lesson, solution)
  return [
    ...(isOver ? ["done"] : next === undefined ? [] : [`at ${nameOf(next)}`]),
    ...(score === undefined ? [] : [`${sayTrouble(score)}${isLess(parOf(played, lesson), score) ? "" : ": par"}`]),
  ].join(", ")
}

/** How long it took. */
export const saySpent = ({ seconds }: Notes): string =>
  seconds < 1 ? "" : seconds < 60 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`
