/**
 * Formats lessons as text. The first functions return phrases that every front end uses. The rest return plain lines of 80 columns,
 * for pipes and screen readers.
 */
import * as Result from "effect/Result"
import { beside, type RunResult, replayCommand, wrap } from "#run"
import { padEnd } from "#text"
import {
  type Attempt,
  attempt,
  type GradedAnswer,
  isBetterScore,
  isPuzzle,
  parOf,
  replyTo,
  sayTrouble,
  scoreOf,
} from "./grading.ts"
import type { Lesson, Question, Reading, Repair } from "./lesson.ts"
import { letterOf, type Notes, nameOf, noNotes, type Step } from "./progress.ts"
import { type Fate, isPassed, type Played, withoutFaults } from "./runner.ts"

/** Says whether an answer is right, and gives the reason. */
export const formatGrade = ({ isRight, right, reading }: GradedAnswer): string => {
  const verdict = isRight === undefined ? "" : isRight ? "Right: " : "Wrong. The answer: "
  return `${verdict}${right.says} (${reading.says}). The reason: ${right.because}.`
}

/** For a wrong answer, describes the other run in which it would be right. */
export const formatAlternative = ({ refuted }: GradedAnswer): string | undefined =>
  refuted && `“${refuted.answer.says}” is right ${refuted.answer.because}: ${refuted.reading.says}.`

/** Measures the cost of a repair in a run without faults. Returns undefined if the lesson defines no cost. */
export const costOf = (runner: Played, lesson: Lesson, repair: Repair): Reading | undefined =>
  lesson.cost?.(runner.run(lesson, withoutFaults(lesson, repair)))

/** The labels of the verify step. They depend on whether the repairs are designs or tests. */
export const trialLabels = ({ flaws }: Lesson) =>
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

/** One mark per trial: ✔ if the repair passed, ✗ if it failed, and · if the trial has not finished. */
export const formatTrialMarks = (lesson: Lesson, results: readonly (Fate | undefined)[]): string =>
  results.map((result) => (result === undefined ? "·" : isPassed(lesson, result) ? "✔" : "✗")).join(" ")

/** The first finished trial that a repair failed, with the reason. */
export const firstFailedTrial = (
  lesson: Lesson,
  results: readonly (Fate | undefined)[],
): { readonly nth: number; readonly says: string } | undefined => {
  const nth = results.findIndex((result) => result !== undefined && !isPassed(lesson, result))
  if (nth < 0) return undefined
  const flaw = lesson.flaws?.[nth]
  return {
    nth,
    says: flaw === undefined ? `a run violates ${results[nth]?.broken?.invariant}` : `it passes where ${flaw.says}`,
  }
}

/** The student's current step and best score in a lesson. */
export const sayNotes = (runner: Played, lesson: Lesson, { next, isOver, solution }: Notes): string => {
  const score = solution === undefined ? undefined : scoreOf(runner, lesson, solution)
  return [
    ...(isOver ? ["done"] : next === undefined ? [] : [`at ${nameOf(next)}`]),
    ...(score === undefined
      ? []
      : [`${sayTrouble(score)}${isBetterScore(parOf(runner, lesson), score) ? "" : ": par"}`]),
  ].join(", ")
}

/** The time spent on a lesson, or "" if it is under 1 s. */
export const saySpent = ({ seconds }: Notes): string =>
  seconds < 1 ? "" : seconds < 60 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`

type Lines = readonly string[]

const width = 80

export const tellWords = (words: string): Lines => wrap(words, width)

export const tellTitle = (number: number, { title, scene }: Lesson): Lines => [
  `LESSON ${number}  ${title}`,
  ...tellWords(scene),
]

/** The list of lessons, with the student's progress in each. */
export const tellMenu = (
  runner: Played,
  lessons: readonly Lesson[],
  notesOf: (lesson: Lesson) => Notes = () => noNotes,
): Lines =>
  lessons.map((lesson, nth) => {
    const notes = notesOf(lesson)
    const status = [sayNotes(runner, lesson, notes), saySpent(notes)].filter((words) => words !== "")
    return `${String(nth + 1).padStart(4)}  ${padEnd(lesson.title, 36)}${status.join(", ")}`.trimEnd()
  })

export const tellStep = (step: Step): Lines => ["", nameOf(step)]

const formatOptions = (options: Lines): Lines =>
  options.flatMap((says, nth) => beside(`  ${letterOf(nth)}  `, says, width, 5))

export const tellQuestion = ({ asks, answers }: Question): Lines => [
  ...tellWords(asks),
  ...formatOptions(answers.map(({ says }) => says)),
]

/** The command that replays a run. It is left out if it would need an unreadable token. */
const formatReplayCommand = (result: RunResult): Lines => {
  const command = replayCommand(result)
  return command === undefined || command.includes(" replay ") ? [] : [`  ${command}`]
}

export const tellReply = (reply: GradedAnswer): Lines => {
  const refuted = formatAlternative(reply)
  return [
    ...beside(`  ${reply.isRight === false ? "✗" : "✔"} `, formatGrade(reply), width, 4),
    ...(refuted === undefined ? [] : beside("", refuted, width, 4)),
  ]
}

export const tellChallenge = (runner: Played, lesson: Lesson): Lines => {
  const { challenge } = lesson
  const { goal, on } = challenge
  const par = sayTrouble(parOf(runner, lesson))
  return [
    ...beside("Goal  ", goal, width, 6),
    `Par   ${par}`,
    ...formatReplayCommand(runner.run(lesson, on)),
    ...(isPuzzle(challenge) ? formatOptions(challenge.pieces) : []),
  ]
}

export const tellAttempt = ({ solution, score, reading, isMet }: Attempt): Lines =>
  beside(`  ${isMet ? "✔" : "✗"} `, `${solution}: ${reading.says} (${sayTrouble(score)})`, width, 4)

export const tellRepairs = (lesson: Lesson): Lines => [
  trialLabels(lesson).asks,
  ...formatOptions(lesson.repairs.map(({ says }) => says)),
]

/** The results of a repair's three trials, and its cost. */
export const tellFate = (runner: Played, lesson: Lesson, nth: number): Lines => {
  const repair = lesson.repairs[nth]
  if (repair === undefined) return []
  const results = runner.trials(lesson, repair).map((trial) => runner.runTrial(trial))
  const cost = costOf(runner, lesson, repair)
  const failure = firstFailedTrial(lesson, results)
  const words = [repair.says, ...(failure ? [failure.says] : []), ...(cost ? [cost.says] : [])]
  return beside(`  ${letterOf(nth)}  ${formatTrialMarks(lesson, results)}  `, words.join("; "), width, 12)
}

export const tellFates = (runner: Played, lesson: Lesson): Lines =>
  lesson.repairs.flatMap((_, nth) => tellFate(runner, lesson, nth))

const stepFormatters = (runner: Played, lesson: Lesson): Readonly<Record<Step, () => Lines>> => ({
  predict: () => lesson.questions.flatMap(tellQuestion),
  watch: () => [
    ...formatReplayCommand(runner.run(lesson, {})),
    ...lesson.questions.flatMap((question) => {
      const refuted = question.answers.map((_, nth) => formatAlternative(replyTo(runner, lesson, question, nth)))
      return [
        ...tellReply(replyTo(runner, lesson, question, undefined)),
        ...refuted.flatMap((words) => (words === undefined ? [] : beside("", words, width, 4))),
      ]
    }),
  ],
  "break it": () => [
    ...tellChallenge(runner, lesson),
    ...lesson.challenge.hints.flatMap((hint) => beside("Hint  ", hint, width, 6)),
    ...Result.match(attempt(runner, lesson, lesson.challenge.par), {
      onFailure: (line) => [line],
      onSuccess: tellAttempt,
    }),
  ],
  "repair it": () => tellRepairs(lesson),
  verify: () => tellFates(runner, lesson),
  "take away": () => tellWords(lesson.takeAway),
})

/** Yields a whole lesson with its solutions, step by step, for output that is not interactive. */
export function* tellLesson(runner: Played, lessonNumber: number, lesson: Lesson): Generator<Lines> {
  yield tellTitle(lessonNumber, lesson)
  for (const [step, format] of Object.entries(stepFormatters(runner, lesson)))
    yield [...tellStep(step as Step), ...format()]
}

/** Adds ANSI styles: bold headings, a red ✗ and a green ✔. The styles carry no extra information. */
export const painted = (line: string): string =>
  line
    .replace(/^(LESSON \d+|\d [A-Z]+( [A-Z]+)?)\b/, (heading) => `\u001b[1m${heading}\u001b[22m`)
    .replaceAll("✗", "\u001b[31m✗\u001b[39m")
    .replaceAll("✔", "\u001b[32m✔\u001b[39m")
