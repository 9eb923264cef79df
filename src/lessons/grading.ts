/** What becomes of an answer: whether it is right is measured, and where it is wrong there is a run in which it is right. */
import * as Result from "effect/Result"
import { Mistake } from "#kit"
import { formatFaults, plural, withFaults } from "#run"
import { type Fault, faultKinds, faultShape } from "#world"
import type { Answer, Challenge, Lesson, Puzzle, Question, Reading } from "./lesson.ts"
import { lettersOf, placeOf } from "./progress.ts"
import type { Playable, Played } from "./runner.ts"

/** Which of a question's answers is right, in view of what was measured. */
export const correctAnswerIndex = ({ answers }: Question, { value }: Reading): number => {
  const far = answers.map(({ figure }) => Math.abs(figure - value))
  return far.indexOf(Math.min(...far))
}

export interface GradedAnswer {
  /** Nobody can say where no answer was given. */
  readonly isRight: boolean | undefined
  /** The answer that is right in the lesson's own run, and what was measured there. */
  readonly right: Answer
  readonly reading: Reading
  /** Where another was given: that one, and what is measured in the run in which it is right. */
  readonly refuted?: { readonly answer: Answer; readonly reading: Reading }
}

export const replyTo = (played: Played, lesson: Lesson, question: Question, given: number | undefined): GradedAnswer => {
  const reading = question.measured(played.run(lesson, {}))
  const nth = correctAnswerIndex(question, reading)
  const [right, answer] = [question.answers[nth], question.answers[given ?? -1]]
  if (right === undefined) throw new Mistake(`${lesson.title}: “${question.asks}” cannot be measured: ${reading.says}`)
  const refuted =
    nth === given || answer?.rightIf === undefined
      ? {}
      : { refuted: { answer, reading: question.measured(played.run(lesson, answer.rightIf)) } }
  return { isRight: given === undefined ? undefined : nth === given, right, reading, ...refuted }
}

/** How much trouble faults are: how many, and for how long they last together, in microseconds. Choices only count. */
export interface Score {
  readonly count: number
  readonly micros?: number
}

export const isPuzzle = (challenge: Challenge | Puzzle): challenge is Puzzle => "pieces" in challenge

/** A fault that nobody ends lasts until the calm. */
export const scoreOfFaults = (faults: readonly Fault[], calmAt: number): Score => ({
  count: faults.length,
  micros: faults.reduce(
    (sum, { kind, at, for: lasting }) => sum + (faultShape(kind).instant ? 0 : (lasting ?? Math.max(0, calmAt - at))),
    0,
  ),
})

/** Whether one is less than another: fewer faults count more than shorter ones. */
export const isBetterScore = (one: Score, other: Score): boolean =>
  one.count < other.count || (one.count === other.count && (one.micros ?? 0) < (other.micros ?? 0))

export const sayTrouble = ({ count, micros }: Score): string =>
  micros === undefined
    ? plural(count, "choice")
    : `${plural(count, "fault")}, ${micros < 10_000_000 ? `${Math.ceil(micros / 1000)} ms` : `${Math.round(micros / 1_000_000)} s`}`

export interface Attempt {
  /** Faults as `--faults` has them, or letters. */
  readonly solution: string
  readonly score: Score
  readonly reading: Reading
  readonly isMet: boolean
}

/** What is wrong with faults for a challenge, in a line that says what would be right. */
const validateFaults = ({ family }: Challenge, faults: readonly Fault[]): string | undefined => {
  if (faults.length === 0) return "it takes a fault, like crash:n1@2s"
  const stranger = faults.find(({ kind }) => family !== undefined && faultShape(kind).family !== family)
  if (stranger === undefined) return undefined
  const kinds = Object.keys(faultKinds).filter((kind) => faultShape(kind as keyof typeof faultKinds).family === family)
  return `${stranger.kind} is no fault of the ${family}, and only those count here: ${kinds.join(", ")}`
}

/** What is played where somebody's faults befall a challenge, or what is wrong with them. */
export const withStudentFaults = (
  played: Played,
  lesson: Lesson,
  spelled: string,
): Result.Result<Playable & { readonly faults: readonly Fault[] }, string> => {
  const { challenge } = lesson
  const { scenario, input } = played.input(lesson, challenge.on)
  if (isPuzzle(challenge)) return Result.fail("this is for letters, and not for faults")
  return Result.flatMap(withFaults(scenario, input, spelled), (struck) => {
    const faults = struck.faults.slice(input.faults.length)
    const wrong = validateFaults(challenge, faults)
    return wrong === undefined ? Result.succeed({ scenario, input: struck, faults }) : Result.fail(wrong)
  })
}

/** The places of letters among the pieces of a puzzle. */
const parseChoices = ({ pieces }: Puzzle, letters: string): Result.Result<readonly number[], string> => {
  const chosen = [...letters].map(placeOf)
  return letters !== "" && chosen.every((each) => pieces[each] !== undefined) && new Set(chosen).size === chosen.length
    ? Result.succeed(chosen)
    : Result.fail(`it takes some of the letters ${lettersOf(pieces).join(", ")}, each once`)
}

/** Judges whether somebody's faults, or letters, reach the goal of a lesson. */
export const attempt = (played: Played, lesson: Lesson, spelled: string): Result.Result<Attempt, string> => {
  const { challenge } = lesson
  if (isPuzzle(challenge))
    return Result.map(parseChoices(challenge, spelled), (chosen) => {
      const reading = challenge.comesTo(chosen, played.run(lesson, challenge.plays?.(chosen) ?? challenge.on))
      return { solution: spelled, trouble: { count: chosen.length }, reading, isMet: reading.value >= 1 }
    })
  return Result.map(withStudentFaults(played, lesson, spelled), ({ faults, ...struck }) => {
    const [measure, least] = challenge.reaches
    const reading = measure(played.play(struck))
    const trouble = scoreOfFaults(faults, struck.input.calmAt)
    return { solution: formatFaults(faults), trouble, reading, isMet: reading.value >= least }
  })
}

/** How much trouble faults are in a challenge; nothing where they cannot befall it. */
export const scoreOf = (played: Played, lesson: Lesson, spelled: string): Score | undefined => {
  if (isPuzzle(lesson.challenge)) return { count: spelled.length }
  return Result.match(withStudentFaults(played, lesson, spelled), {
    onFailure: () => undefined,
    onSuccess: ({ faults, input }) => scoreOfFaults(faults, input.calmAt),
  })
}

/** The least trouble that is known to reach the goal. */
export const parOf = (played: Played, lesson: Lesson): Score => {
  const { par } = lesson.challenge
  const score = scoreOf(played, lesson, par)
  if (score === undefined) throw new Mistake(`${lesson.title}: par cannot be ${par}`)
  return score
}
