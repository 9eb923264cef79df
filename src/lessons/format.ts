/** What is said in a lesson, wherever it is given: on the stage, or as text. */
import * as Result from "effect/Result"
import { beside, type RunResult, replayCommand, wrap } from "#run"
import { padEnd } from "#text"
import { type Attempt, attempt, isBetterScore, isPuzzle, parOf, type GradedAnswer, replyTo, sayTrouble, scoreOf } from "./grading.ts"
import type { Lesson, Question, Reading, Repair } from "./lesson.ts"
import { letterOf, type Notes, nameOf, noNotes, type Step } from "./progress.ts"
import { withoutFaults, type Fate, isPassed, type Played } from "./runner.ts"

/** Whether an answer is right, and why. */
export const formatGrade = ({ isRight, right, reading }: GradedAnswer): string => {
  const verdict = isRight === undefined ? "" : isRight ? "Right: " : "Wrong. The answer: "
  return `${verdict}${right.says} (${reading.says}). The reason: ${right.because}.`
}

/** The run in which an answer is right that was wrong. */
export const formatAlternative = ({ refuted }: GradedAnswer): string | undefined =>
  refuted && `“${refuted.answer.says}” is right ${refuted.answer.because}: ${refuted.reading.says}.`

/** What a repair costs while nothing goes wrong. */
export const costOf = (played: Played, lesson: Lesson, repair: Repair): Reading | undefined =>
  lesson.cost?.(played.run(lesson, withoutFaults(lesson, repair)))

/** How it is said what repairs are put to, and what becomes of one. */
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

/** How a repair fared in each of its trials, as far as that is known. */
export const formatTrialMarks = (lesson: Lesson, fates: readonly (Fate | undefined)[]): string =>
  fates.map((fate) => (fate === undefined ? "·" : isPassed(lesson, fate) ? "✔" : "✗")).join(" ")

/** The first trial in which a repair failed, if it is known by now, and why. */
export const firstFailedTrial = (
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
    ...(score === undefined ? [] : [`${sayTrouble(score)}${isBetterScore(parOf(played, lesson), score) ? "" : ": par"}`]),
  ].join(", ")
}

/** How long it took. */
export const saySpent = ({ seconds }: Notes): string =>
  seconds < 1 ? "" : seconds < 60 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`

type Lines = readonly string[]

const width = 80

export const tellWords = (words: string): Lines => wrap(words, width)

export const tellTitle = (number: number, { title, scene }: Lesson): Lines => [
  `LESSON ${number}  ${title}`,
  ...tellWords(scene),
]

/** The lessons there are, and how far somebody has come in each. */
export const tellMenu = (
  played: Played,
  lessons: readonly Lesson[],
  notesOf: (lesson: Lesson) => Notes = () => noNotes,
): Lines =>
  lessons.map((lesson, nth) => {
    const notes = notesOf(lesson)
    const so = [sayNotes(played, lesson, notes), saySpent(notes)].filter((words) => words !== "")
    return `${String(nth + 1).padStart(4)}  ${padEnd(lesson.title, 36)}${so.join(", ")}`.trimEnd()
  })

export const tellStep = (step: Step): Lines => ["", nameOf(step)]

const formatOptions = (options: Lines): Lines =>
  options.flatMap((says, nth) => beside(`  ${letterOf(nth)}  `, says, width, 5))

export const tellQuestion = ({ asks, answers }: Question): Lines => [
  ...tellWords(asks),
  ...formatOptions(answers.map(({ says }) => says)),
]

/** The command that plays a run, unless it is a token that nobody would read. */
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

export const tellChallenge = (played: Played, lesson: Lesson): Lines => {
  const { challenge } = lesson
  const { goal, on } = challenge
  const par = sayTrouble(parOf(played, lesson))
  return [
    ...beside("Goal  ", goal, width, 6),
    `Par   ${par}`,
    ...formatReplayCommand(played.run(lesson, on)),
    ...(isPuzzle(challenge) ? formatOptions(challenge.pieces) : []),
  ]
}

export const tellAttempt = ({ solution, score: trouble, reading, isMet }: Attempt): Lines =>
  beside(`  ${isMet ? "✔" : "✗"} `, `${solution}: ${reading.says} (${sayTrouble(trouble)})`, width, 4)

export const tellRepairs = (lesson: Lesson): Lines => [
  trialLabels(lesson).asks,
  ...formatOptions(lesson.repairs.map(({ says }) => says)),
]

/** How a repair fares in its three trials, and what it costs. */
export const tellFate = (played: Played, lesson: Lesson, nth: number): Lines => {
  const repair = lesson.repairs[nth]
  if (repair === undefined) return []
  const fates = played.trials(lesson, repair).map((trial) => played.runTrial(trial))
  const cost = costOf(played, lesson, repair)
  const failure = firstFailedTrial(lesson, fates)
  const words = [repair.says, ...(failure ? [failure.says] : []), ...(cost ? [cost.says] : [])]
  return beside(`  ${letterOf(nth)}  ${formatTrialMarks(lesson, fates)}  `, words.join("; "), width, 12)
}

export const tellFates = (played: Played, lesson: Lesson): Lines =>
  lesson.repairs.flatMap((_, nth) => tellFate(played, lesson, nth))

const stepFormatters = (played: Played, lesson: Lesson): Readonly<Record<Step, () => Lines>> => ({
  predict: () => lesson.questions.flatMap(tellQuestion),
  watch: () => [
    ...formatReplayCommand(played.run(lesson, {})),
    ...lesson.questions.flatMap((question) => {
      const refuted = question.answers.map((_, nth) => formatAlternative(replyTo(played, lesson, question, nth)))
      return [
        ...tellReply(replyTo(played, lesson, question, undefined)),
        ...refuted.flatMap((words) => (words === undefined ? [] : beside("", words, width, 4))),
      ]
    }),
  ],
  "break it": () => [
    ...tellChallenge(played, lesson),
    ...lesson.challenge.hints.flatMap((hint) => beside("Hint  ", hint, width, 6)),
    ...Result.match(attempt(played, lesson, lesson.challenge.par), {
      onFailure: (line) => [line],
      onSuccess: tellAttempt,
    }),
  ],
  "repair it": () => tellRepairs(lesson),
  verify: () => tellFates(played, lesson),
  "take away": () => tellWords(lesson.takeAway),
})

/** A whole lesson, told to whoever cannot be asked, a step at a time. */
export function* tellLesson(played: Played, number, lesson: Lesson): Generator<Lines> {
  yield tellTitle(number, lesson)
  for (const [step, tell] of Object.entries(stepFormatters(played, lesson))) yield [...tellStep(step as Step), ...tell()]
}

/** Headings bold, what broke red, what holds green: nothing that is not there without. */
export const painted = (line: string): string =>
  line
    .replace(/^(LESSON \d+|\d [A-Z]+( [A-Z]+)?)\b/, (heading) => `\u001b[1m${heading}\u001b[22m`)
    .replaceAll("✗", "\u001b[31m✗\u001b[39m")
    .replaceAll("✔", "\u001b[32m✔\u001b[39m")
