/**
 * Checks a lesson by running it: every answer is right in the run that it names, the best known solution (`par`) reaches the goal, and
 * the trials separate correct repairs from flawed ones. It also searches for a `par`, so that an author need not find one by hand.
 */
import * as Result from "effect/Result"
import { shake } from "#search"
import { formatFaults } from "#simulator/run"
import { firstFailedTrial, formatFailure, formatTrialMarks } from "./format.ts"
import {
  correctAnswerIndex,
  formatScore,
  gradeAttempt,
  isPuzzle,
  pausesOf,
  resumesRun,
  timesOf,
  withStudentFaults,
} from "./grading.ts"
import { type Challenge, invariantOf, type Lesson } from "./lesson.ts"
import { invariantsOf, readRule } from "./rule.ts"
import type { LessonRunner } from "./runner.ts"
import { repairSearchOf } from "./search.ts"

/** The fault kinds that the search tries. Each has a duration and targets one node. */
const candidateKinds = ["isolate", "pause", "crash"] as const

/** Every span of time from one moment of a challenge to a later one, in microseconds. */
const spansOf = (lesson: Lesson, challenge: Challenge) => {
  const moments = pausesOf(lesson, challenge).slice(0, -1)
  return moments.flatMap((at, nth) => moments.slice(nth + 1).map((end) => ({ at, for: end - at })))
}

/** A single fault that reaches the goal, and that a student can inject while the run waits. It has the syntax of `--faults`. */
export const findPar = (runner: LessonRunner, lesson: Lesson): string | undefined => {
  const { challenge } = lesson
  if (isPuzzle(challenge)) return undefined
  const nodes = runner.input(lesson, challenge.on).input.core
  const candidates = spansOf(lesson, challenge).flatMap((span) =>
    candidateKinds.flatMap((kind) => nodes.map((target) => formatFaults([{ id: "h1", kind, target, ...span }]))),
  )
  return candidates.find((fault) => Result.getOrUndefined(gradeAttempt(runner, lesson, fault))?.isMet)
}

/** The result of one check of a lesson, and its description. */
interface ProofResult {
  readonly holds: boolean
  readonly text: string
}

const proved = (holds: boolean, text: string): ProofResult => ({ holds, text })

/** Checks the kind of the rule, and that no question is asked after its run has violated the rule out of the student's sight. */
export function* proveRule(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  const { rule, questions } = lesson
  for (const name of invariantsOf(rule))
    if (invariantOf(runner.run(lesson, {}), name).kind === "eventually" && rule.kind !== "liveness")
      yield proved(false, `${name} is checked only at a deadline, so the rule's kind must be "liveness"`)
  for (const question of questions.filter((each) => !resumesRun(lesson, each))) {
    const { failure } = runner.check(rule, runner.input(lesson, question.on ?? {}))
    if (failure !== undefined && failure.at <= timesOf(lesson, question).asked)
      yield proved(false, `the question at ${question.at} must come earlier. ${formatFailure(rule, failure)}`)
  }
}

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
    const without = readRule(lesson.rule, runner.run(lesson, challenge.on))
    yield proved(!without.isViolated, `without a fault the goal is not reached: ${without.text}`)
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

/** Checks that a student can see and repeat the faults of the solution. `provePar` reports a solution that is invalid. */
function* proveParIsVisible(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  const { challenge } = lesson
  const solved = withStudentFaults(runner, lesson, challenge.par)
  if (isPuzzle(challenge) || Result.isFailure(solved)) return
  const spans = spansOf(lesson, challenge)
  for (const fault of solved.success.faults)
    if (!spans.some((span) => span.at === fault.at && span.for === (fault.for ?? span.for)))
      yield proved(false, `${formatFaults([fault])} in par must start at one of the moments, and end at a later one`)
}

/** Checks that the lesson's search, if it has one, confirms each fix that passes its trials. If those are tests, it must find the bug. */
function* proveSearch(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  if (lesson.search === undefined) return
  for (const repair of lesson.repairs.filter((each) => runner.passes(lesson, each))) {
    const search = repairSearchOf(runner, lesson, repair)
    const { verdict, runs } = shake(search.scenario, search)
    yield proved(
      verdict === (lesson.repairsAreTests ? "violated" : "holds"),
      `${repair.text}: the search ends in run ${runs} with “${verdict}”`,
    )
  }
}

/** Yields the result of every check of a lesson. If `par` is empty, it searches for one. */
export function* proveLesson(runner: LessonRunner, lesson: Lesson): Generator<ProofResult> {
  yield* proveRule(runner, lesson)
  yield* proveAnswers(runner, lesson)
  yield* provePar(runner, lesson)
  yield* proveParIsVisible(runner, lesson)
  if (lesson.challenge.par === "") {
    const par = findPar(runner, lesson)
    yield proved(false, par === undefined ? "no single fault was found for par" : `write par: ${JSON.stringify(par)}`)
  }
  yield* proveTrials(runner, lesson)
  yield* proveSearch(runner, lesson)
}
