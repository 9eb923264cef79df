/** A search for a solution that beats the par of a challenge. */
import * as Result from "effect/Result"
import type { Lesson, LessonRunner } from "#lessons"
import { formatFaults } from "#simulator/run"
import { gradeAttempt, isPuzzle } from "../../src/lessons/grading.ts"
import { lettersOf } from "../../src/lessons/progress.ts"
import { candidateFaults, goalPredicate, type ProofResult, proved } from "../../src/lessons/prove.ts"

/** All sequences of `length` distinct letters. */
const permutations = (letters: readonly string[], length: number): readonly string[] =>
  length === 0
    ? [""]
    : permutations(letters, length - 1).flatMap((word) =>
        letters.flatMap((letter) => (word.includes(letter) ? [] : `${word}${letter}`)),
      )

/**
 * Checks that no single fault that is 20 % shorter than the best known solution reaches the goal, on any node and at `starts` start
 * times. For a puzzle, checks that no solution has one letter fewer.
 */
export function* proveParIsMinimal(runner: LessonRunner, lesson: Lesson, starts: number): Generator<ProofResult> {
  const { challenge } = lesson
  const graded = gradeAttempt(runner, lesson, challenge.par)
  if (Result.isFailure(graded)) return
  if (isPuzzle(challenge)) {
    const found = permutations(lettersOf(challenge.pieces), challenge.par.length - 1).find((word) => {
      const fewer = gradeAttempt(runner, lesson, word)
      return Result.isSuccess(fewer) && fewer.success.isMet
    })
    yield proved(
      found === undefined,
      found === undefined ? "no solution has fewer letters" : `${found} is better than par`,
    )
    return
  }
  const { score } = graded.success
  const shorter = Math.floor(((score.micros ?? 0) * 0.8) / 1000) * 1000
  if (shorter === 0) return
  const reachesGoal = goalPredicate(runner, lesson)
  const found = candidateFaults(runner, lesson, starts).find((candidate) =>
    reachesGoal([{ ...candidate, for: shorter }]),
  )
  yield proved(
    found === undefined,
    found === undefined
      ? `no fault of ${shorter / 1000} ms reaches the goal`
      : `${formatFaults([{ ...found, for: shorter }])} is better than par`,
  )
}
