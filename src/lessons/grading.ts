/** Grades a student's answers to questions and solutions to challenges, by measuring runs. */
import * as Result from "effect/Result"
import { assert, DefinitionError } from "#simulator/kit"
import { formatDuration, formatFaults, parseTime, targetsOf, withFaults } from "#simulator/run"
import { plural } from "#simulator/text"
import { deepEqual, type Interruptible } from "#simulator/util"
import { allKinds, type Fault, type FaultFamily, type FaultKind, faultShape } from "#simulator/world"
import type { Challenge, Lesson, Measurement, Puzzle, Question, QuestionAnswer, Repair, RunSpec } from "./lesson.ts"
import { indexOfLetter, lettersOf } from "./progress.ts"
import { readRule } from "./rule.ts"
import type { LessonRunner, RunnableInput } from "./runner.ts"

/** The index of the answer whose value is closest to the measured one. */
export const correctAnswerIndex = ({ answers }: Question, { value }: Measurement): number => {
  const distances = answers.map(({ value: expected }) => Math.abs(expected - value))
  return distances.indexOf(Math.min(...distances))
}

export interface GradedAnswer {
  /** The run that the question is about. */
  readonly on: RunSpec
  /** Undefined if no answer was given. */
  readonly isRight: boolean | undefined
  /** The answer that is right in the lesson's own run. `reading` is the value measured there. */
  readonly right: QuestionAnswer
  readonly reading: Measurement
  /** For a wrong answer: that answer, and the value measured in the run in which it is right. */
  readonly refuted?: { readonly answer: QuestionAnswer; readonly reading: Measurement }
}

export const gradeAnswer = (
  runner: LessonRunner,
  lesson: Lesson,
  question: Question,
  given: number | undefined,
): GradedAnswer => {
  const { on = {} } = question
  const reading = question.measure(runner.run(lesson, on))
  const nth = correctAnswerIndex(question, reading)
  const [right, answer] = [question.answers[nth], question.answers[given ?? -1]]
  if (right === undefined)
    throw new DefinitionError(`${lesson.title}: “${question.prompt}” cannot be measured: ${reading.text}`)
  const refuted =
    nth === given || answer?.rightIf === undefined
      ? {}
      : { refuted: { answer, reading: question.measure(runner.run(lesson, answer.rightIf)) } }
  return { on, isRight: given === undefined ? undefined : nth === given, right, reading, ...refuted }
}

/** The score of a solution: its number of faults or, in a puzzle, of choices. Lower is better. */
export interface Score {
  readonly count: number
  readonly unit: "fault" | "choice"
}

export const isPuzzle = (challenge: Challenge | Puzzle): challenge is Puzzle => "pieces" in challenge

/** Durations do not count, because the shortest fault that works is usually too brief to see. */
export const scoreOfFaults = (faults: readonly Fault[]): Score => ({ count: faults.length, unit: "fault" })

const scoreOfChoices = (letters: string): Score => ({ count: letters.length, unit: "choice" })

export const isBetterScore = (one: Score, other: Score): boolean => one.count < other.count

export const formatScore = ({ count, unit }: Score): string => plural(count, unit)

export interface ChallengeAttempt {
  /** Faults in the syntax of `--faults`, or the letters of a puzzle. */
  readonly solution: string
  readonly score: Score
  readonly reading: Measurement
  readonly isMet: boolean
}

/** Whether a kind of fault may be part of a solution. */
export const allowsFault = (challenge: Challenge | Puzzle, kind: FaultKind): boolean =>
  isPuzzle(challenge) || challenge.family === undefined || faultShape(kind).family === challenge.family

/** The sentence with which a front end refuses a kind of fault. It is undefined if the challenge allows that kind. */
export const whyForbidden = (challenge: Challenge | Puzzle, kind: FaultKind): string | undefined => {
  if (isPuzzle(challenge) || allowsFault(challenge, kind)) return undefined
  const { label, family } = faultShape(kind)
  return `This challenge allows only ${challenge.family} faults, and “${label}” is a ${family} fault.`
}

/** The sentence with which a front end refuses a fault that would start when the attempt is over. */
export const whyTooLate = (lesson: Lesson, { at }: Fault): string | undefined => {
  if (isPuzzle(lesson.challenge)) return undefined
  const end = Math.max(...pausesOf(lesson, lesson.challenge))
  return at < end
    ? undefined
    : `The run of this challenge ends at ${formatDuration(end)}, so a fault must start before that.`
}

/** For each family, a fault that is too early and too brief to solve a challenge. It shows the syntax of `--faults`. */
const exampleFaults: Readonly<
  Record<FaultFamily, (target: { readonly node: string; readonly region: string }) => string>
> = {
  node: ({ node }) => `crash:${node}@100ms+5ms`,
  network: ({ node }) => `isolate:${node}@100ms+5ms`,
  disk: ({ node }) => `stall:${node}@100ms+5ms`,
  clock: ({ node }) => `skew:${node}=+1ms@100ms+5ms`,
  region: ({ region }) => `sever:${region}@100ms+5ms`,
}

/** A fault that a challenge accepts, on one of its own nodes. */
export const exampleFaultOf = (runner: LessonRunner, lesson: Lesson, { on, family = "node" }: Challenge): string => {
  const { scenario, input } = runner.input(lesson, on)
  const {
    nodes: [node],
    regions: [region],
  } = targetsOf(scenario, input)
  assert(node !== undefined && region !== undefined, "a system has a node, and every node is in a region")
  return exampleFaults[family]({ node, region })
}

/** Returns an error message if a challenge does not allow these faults. */
const validateFaults = (challenge: Challenge, faults: readonly Fault[]): string | undefined => {
  const disallowed = faults.find(({ kind }) => !allowsFault(challenge, kind))
  if (disallowed === undefined) return undefined
  const kinds = allKinds.filter((kind) => allowsFault(challenge, kind))
  return `${disallowed.kind} is not a ${challenge.family} fault; this challenge allows only ${kinds.join(", ")}`
}

/** Adds the student's faults to the challenge's input, or to the run `on`. Fails with a message if they are invalid. */
export const withStudentFaults = (
  runner: LessonRunner,
  lesson: Lesson,
  solution: string,
  on: RunSpec = lesson.challenge.on,
): Result.Result<RunnableInput & { readonly faults: readonly Fault[] }, string> => {
  const { challenge } = lesson
  const { scenario, input } = runner.input(lesson, on)
  if (isPuzzle(challenge)) return Result.fail("this challenge takes letters, not faults")
  return Result.flatMap(withFaults(scenario, input, solution), (withAdded) => {
    const faults = withAdded.faults.slice(input.faults.length)
    if (faults.length === 0)
      return Result.fail(`a solution needs a fault, such as ${exampleFaultOf(runner, lesson, challenge)}`)
    const error = validateFaults(challenge, faults)
    return error === undefined ? Result.succeed({ scenario, input: withAdded, faults }) : Result.fail(error)
  })
}

/** Parses times into microseconds. Throws unless there are several, and they are valid and ascending. */
const ascending = ({ title }: Lesson, fields: string, times: readonly string[]): readonly number[] => {
  const all = times.map((time) => parseTime(time) ?? Number.NaN)
  if (all.length > 1 && all.every((at, nth) => at > (all[nth - 1] ?? 0))) return all
  throw new DefinitionError(`${title}: ${fields} must be ascending times, such as 1s, 2s; got ${times.join(", ")}`)
}

/** The times at which a challenge pauses, in microseconds: its moments, and then its end. Throws unless they are valid and ascending. */
export const pausesOf = (lesson: Lesson, { moments, until }: Challenge): readonly number[] =>
  ascending(lesson, "moments and until", [...Object.keys(moments), until])

/** The times at which a question is shown and answered, in microseconds. It is shown just before the events at its own time. */
export const timesOf = (lesson: Lesson, question = lesson.questions[0]) => {
  if (question === undefined) throw new DefinitionError(`${lesson.title} has no question.`)
  const [asked = 0, answered = 0] = ascending(lesson, "at and reveal.at", [question.at, question.reveal.at])
  return { asked: asked - 1, answered }
}

/** The times between which the trial of a repair is shown, in microseconds. */
export const trialTimesOf = (lesson: Lesson, { until }: Repair) => {
  const { asked, answered } = timesOf(lesson)
  const to = until === undefined ? answered : parseTime(until)
  if (to === undefined) throw new DefinitionError(`${lesson.title}: until must be a time, such as 2s; got ${until}`)
  return { from: asked, to, continues: until !== undefined }
}

/** Whether an earlier question has shown the start of this question's run. */
export const resumesRun = ({ questions }: Lesson, question: Question): boolean =>
  questions.slice(0, questions.indexOf(question)).some(({ on = {} }) => deepEqual(on, question.on ?? {}))

/** The run of a challenge with the changes of its control. */
const controlOf = ({ on, control }: Challenge): RunSpec => ({
  ...on,
  ...control,
  design: { ...on.design, ...control.design },
  parameters: { ...on.parameters, ...control.parameters },
})

/** Parses letters into indexes of a puzzle's pieces. Fails with a message on unknown or repeated letters. */
const parseChoices = ({ pieces }: Puzzle, letters: string): Result.Result<readonly number[], string> => {
  const chosen = [...letters].map(indexOfLetter)
  return letters !== "" && chosen.every((each) => pieces[each] !== undefined) && new Set(chosen).size === chosen.length
    ? Result.succeed(chosen)
    : Result.fail(`choose from the letters ${lettersOf(pieces).join(", ")}, and use each at most once`)
}

/** Runs a solution (faults or letters), and checks whether it reaches the goal. Fails with a message if the solution is invalid. */
export const gradeAttempt = (
  runner: LessonRunner,
  lesson: Lesson,
  solution: string,
): Result.Result<ChallengeAttempt, string> => {
  const { challenge } = lesson
  if (isPuzzle(challenge))
    return Result.map(parseChoices(challenge, solution), (chosen) => {
      const reading = challenge.evaluate(chosen, runner.run(lesson, challenge.runFor?.(chosen) ?? challenge.on))
      return { solution, score: scoreOfChoices(solution), reading, isMet: reading.value >= 1 }
    })
  return Result.map(withStudentFaults(runner, lesson, solution), ({ faults, ...withAdded }) => {
    const result = runner.execute(withAdded)
    const reading = readRule(lesson.rule, result)
    const attempt = { solution: formatFaults(faults), score: scoreOfFaults(faults) }
    const missed = (why: string) => ({ ...attempt, reading: { ...reading, text: reading.text + why }, isMet: false })
    if (!reading.isViolated)
      return missed(challenge.whyMissed ? `, because ${challenge.whyMissed(result, faults)}` : "")
    const control = withStudentFaults(runner, lesson, solution, controlOf(challenge))
    if (Result.isSuccess(control) && readRule(lesson.rule, runner.execute(control.success)).isViolated)
      return missed(`, but these faults also do that ${challenge.control.when}`)
    // The display stops at the failure, where a measure does not have its final value yet.
    const text = lesson.rule.measure === undefined ? reading.text : `in the whole run, ${reading.text}`
    const why = challenge.whyMet ? `, because ${challenge.whyMet(faults)}` : ""
    return { ...attempt, reading: { ...reading, text: text + why }, isMet: true }
  })
}

/** Like `gradeAttempt`, but yields between slices of the runs of a challenge. */
export function* gradeAttemptInSlices(
  runner: LessonRunner,
  lesson: Lesson,
  solution: string,
): Interruptible<Result.Result<ChallengeAttempt, string>> {
  const { challenge } = lesson
  for (const on of isPuzzle(challenge) ? [] : [challenge.on, controlOf(challenge)]) {
    const runnable = withStudentFaults(runner, lesson, solution, on)
    if (Result.isSuccess(runnable)) yield* runner.executeInSlices(runnable.success)
  }
  return gradeAttempt(runner, lesson, solution)
}

/** The run of a valid solution. A puzzle on paper has none. */
export const runOfSolution = (runner: LessonRunner, lesson: Lesson, solution: string): RunnableInput | undefined => {
  const { challenge } = lesson
  if (!isPuzzle(challenge)) return Result.getOrThrow(withStudentFaults(runner, lesson, solution))
  return challenge.runFor && runner.input(lesson, challenge.runFor([...solution].map(indexOfLetter)))
}

/** Scores a solution without running it. Returns undefined if its faults are invalid. */
export const scoreOf = (runner: LessonRunner, lesson: Lesson, solution: string): Score | undefined => {
  if (isPuzzle(lesson.challenge)) return scoreOfChoices(solution)
  return Result.match(withStudentFaults(runner, lesson, solution), {
    onFailure: () => undefined,
    onSuccess: ({ faults }) => scoreOfFaults(faults),
  })
}

/** The score of the best known solution. Throws if that solution is invalid. */
export const parOf = (runner: LessonRunner, lesson: Lesson): Score => {
  const { par } = lesson.challenge
  const score = scoreOf(runner, lesson, par)
  if (score === undefined) throw new DefinitionError(`${lesson.title}: par cannot be ${par}`)
  return score
}
