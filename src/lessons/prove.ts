/**
 * Checks a lesson by running it: every answer is right in the run that it names, the best known solution (`par`) reaches the goal, and
 * the trials separate correct repairs from flawed ones. It also searches for a `par`, so that an author need not find one by hand.
 */
import * as Result from "effect/Result"
import { addFaults, formatFaults, type Input, run } from "#simulator/run"
import { type Fault, faultShape } from "#simulator/world"
import { firstFailedTrial, formatTrialMarks } from "./format.ts"
import { controlOf, correctAnswerIndex, formatScore, gradeAttempt, isPuzzle, pausesOf } from "./grading.ts"
import type { Lesson, RunSpec } from "./lesson.ts"
import type { LessonRunner } from "./runner.ts"

/** The fault kinds that the search tries. Each has a duration and targets one node. */
const candidateKinds = ["isolate", "pause", "crash"] as const

/** `count` evenly spaced times in microseconds, in a scattered order so that an interrupted search still covers the whole run. */
const startTimes = ({ calmAt }: Input, count: number): readonly number[] =>
  Array.from({ length: count }, (_, nth) => Math.floor((calmAt * ((nth * 7) % count)) / count / 1000) * 1000)

/** Returns a function that tests whether faults reach the lesson's goal. */
export const goalPredicate = (runner: LessonRunner, lesson: Lesson) => {
  const { challenge } = lesson
  if (isPuzzle(challenge)) return () => false
  const [measure, min] = challenge.reaches
  const reaches = (on: RunSpec, faults: readonly Fault[]): boolean => {
    const { scenario, input } = runner.input(lesson, on)
    return measure(run(scenario, addFaults(input, faults), { digest: false })).value >= min
  }
  return (faults: readonly Fault[]): boolean => reaches(challenge.on, faults) && !reaches(controlOf(challenge), faults)
}

/** The single faults that the search tries, without their durations. */
export const candidateFaults = (runner: LessonRunner, lesson: Lesson, count = 48): readonly Fault[] => {
  const { challenge } = lesson
  const { input } = runner.input(lesson, challenge.on)
  if (isPuzzle(challenge)) return []
  const { family } = challenge
  const nodes = input.core
  return startTimes(input, count).flatMap((at) =>
    candidateKinds
      .filter((kind) => family === undefined || faultShape(kind).family === family)
      .flatMap((kind) => nodes.map((target): Fault => ({ id: "h1", kind, target, at }))),
  )
}

/** The longest durations to try, in milliseconds. A longer fault usually does more harm, but one that outlasts the run may do none. */
const maxDurations = [4000, 500, 60]

/** The shortest single fault found within `timeoutMillis` that reaches the goal, in the syntax of `--faults`. */
const findPar = (runner: LessonRunner, lesson: Lesson, timeoutMillis: number): string | undefined => {
  const end = performance.now() + timeoutMillis
  for (const longest of maxDurations) {
    const found = findShortestFault(runner, lesson, longest, end)
    if (found !== undefined) return formatFaults([found])
  }
  return undefined
}

/** Binary-searches the duration of each candidate that beats the best so far by 10 %. The result is good, but not always optimal. */
const findShortestFault = (runner: LessonRunner, lesson: Lesson, longest: number, end: number): Fault | undefined => {
  const reachesGoal = goalPredicate(runner, lesson)
  let best: Fault | undefined
  let millis = longest
  for (const candidate of candidateFaults(runner, lesson)) {
    if (performance.now() > end) break
    const lasting = (length: number): Fault => ({ ...candidate, for: length * 1000 })
    let high = best === undefined ? millis : Math.floor(millis * 0.9)
    if (high < 1 || !reachesGoal([lasting(high)])) continue
    for (let low = 0; high - low > 1; ) {
      const middle = (low + high) >> 1
      if (reachesGoal([lasting(middle)])) high = middle
      else low = middle
    }
    millis = high
    best = lasting(high)
  }
  return best
}

/** The result of one check of a lesson, and its description. */
export interface ProofResult {
  readonly holds: boolean
  readonly text: string
}

export const proved = (holds: boolean, text: string): ProofResult => ({ holds, text })

/** Checks that each answer is right in its `rightIf` run, and that the answer without one is right in the lesson's own run. */
export function* proveAnswers(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  for (const question of lesson.questions) {
    const reading = question.measure(runner.run(lesson, question.on ?? {}))
    const right = correctAnswerIndex(question, reading)
    for (const [nth, { text, rightIf, because }] of question.answers.entries()) {
      if (nth === right) yield proved(rightIf === undefined, `“${text}” is right: ${reading.text}`)
      else if (rightIf === undefined)
        yield proved(false, `“${text}” is wrong (${reading.text}), and names no run in which it is right`)
      else {
        const otherReading = question.measure(runner.run(lesson, rightIf))
        yield proved(
          correctAnswerIndex(question, otherReading) === nth,
          `“${text}” is right ${because}: ${otherReading.text}`,
        )
      }
    }
  }
}

/** Checks that the best known solution reaches the goal, and that a run without faults does not. */
export function* provePar(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  const { challenge } = lesson
  const { par } = challenge
  if (!isPuzzle(challenge)) {
    const [measure, min] = challenge.reaches
    const without = measure(runner.run(lesson, challenge.on))
    yield proved(!(without.value >= min), `without a fault the goal is not reached: ${without.text}`)
    const last = pausesOf(lesson, challenge).at(-2) ?? 0
    yield proved(last < runner.input(lesson, challenge.on).input.calmAt, "faults are possible at each of its moments")
  }
  const graded = gradeAttempt(runner, lesson, par)
  yield Result.match(graded, {
    onFailure: (line) => proved(false, par === "" ? "it has no par yet" : `par ${par}: ${line}`),
    onSuccess: ({ isMet, reading, score }) => proved(isMet, `par, ${formatScore(score)}, reaches it: ${reading.text}`),
  })
}

/** Checks that every repair that passes all trials is correct, and that some repairs pass and some fail. */
export function* proveTrials(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  const outcomes = new Set<boolean>()
  for (const repair of lesson.repairs) {
    const results = runner.trials(lesson, repair).map((trial) => runner.runTrial(lesson, trial))
    const passes = runner.passes(lesson, repair)
    outcomes.add(passes)
    const text = `${repair.text}: ${formatTrialMarks(lesson, results)}`
    if (!passes) yield proved(true, `${text} ${firstFailedTrial(lesson, results)?.text}`)
    else if (runner.isCorrect(lesson, repair)) yield proved(true, text)
    else yield proved(false, `${text} It passes every trial, but is flawed. Add a trial that exposes the flaw.`)
  }
  yield proved(outcomes.size === 2, "at least one repair passes its trials, and at least one fails")
}

/** How long the search for a par may take, in milliseconds. */
const parSearchMillis = 60_000

/** Yields the result of every check of a lesson. If `par` is empty, it searches for one. */
export function* proveLesson(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  yield* proveAnswers(runner, lesson)
  yield* provePar(runner, lesson)
  if (lesson.challenge.par === "") {
    const par = findPar(runner, lesson, parSearchMillis)
    yield proved(false, par === undefined ? "no single fault was found for par" : `write par: ${JSON.stringify(par)}`)
  }
  yield* proveTrials(runner, lesson)
}
