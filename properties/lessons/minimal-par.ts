/** A search for a solution that beats the par of a challenge. */
import * as Result from "effect/Result"
import { gradeAttempt, isPuzzle, type Lesson, type LessonRunner, lettersOf, parOf } from "#lessons"
import { findPar } from "../../src/lessons/prove.ts"

/** All sequences of `length` distinct letters. */
const permutations = (letters: readonly string[], length: number): readonly string[] =>
  length === 0
    ? [""]
    : permutations(letters, length - 1).flatMap((word) =>
        letters.flatMap((letter) => (word.includes(letter) ? [] : `${word}${letter}`)),
      )

/** A solution with one letter fewer than par or, if par has several faults, with a single fault. */
export const betterThanPar = (runner: LessonRunner, lesson: Lesson): string | undefined => {
  const { challenge } = lesson
  const { count } = parOf(runner, lesson)
  if (!isPuzzle(challenge)) return count > 1 ? findPar(runner, lesson) : undefined
  return permutations(lettersOf(challenge.pieces), count - 1).find(
    (word) => Result.getOrUndefined(gradeAttempt(runner, lesson, word))?.isMet,
  )
}
