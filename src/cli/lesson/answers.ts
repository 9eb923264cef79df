/** A score is a command line: whoever carries it out sees it judged anew. */
import * as Result from "effect/Result"
import {
  attempt,
  type Given,
  isGiven,
  type Lesson,
  lettersOf,
  type Played,
  parOf,
  placeOf,
  replyTo,
  sayTrouble,
  tellAttempt,
  tellFate,
  tellReply,
  tellTitle,
} from "#lessons"
import { quote } from "#run"

/** The lesson with a number, as somebody typed it. */
export const findLesson = (lessons: readonly Lesson[], typed: string): Result.Result<Lesson, string> => {
  const found = /^\d+$/.test(typed) ? lessons[Number(typed) - 1] : undefined
  return found === undefined
    ? Result.fail(`there is no lesson ${quote(typed)}; choose a number from 1 to ${lessons.length}`)
    : Result.succeed(found)
}

/** What is wrong with what somebody says they gave. */
const wrongWith = (lesson: Lesson, given: Given): string | undefined => {
  const { questions, repairs } = lesson
  if (isGiven(lesson, given)) return undefined
  if (!isGiven(lesson, { answers: given.answers ?? "" }))
    return `--answers ${given.answers} must have one letter per question: ${questions.map(({ answers }) => lettersOf(answers).join(", ")).join("; then ")}`
  return `--repair ${given.repair} must be one of ${lettersOf(repairs).join(", ")}`
}

/** What becomes of all that somebody gave in a lesson. */
export const judgeGiven = (
  played: Played,
  number: number,
  lesson: Lesson,
  given: Given,
): Result.Result<readonly string[], string> => {
  const wrong = wrongWith(lesson, given)
  if (wrong !== undefined) return Result.fail(wrong)
  const { answers = "", solution, repair } = given
  const [title = ""] = tellTitle(number, lesson)
  const replies = [...answers].flatMap((letter, nth) => {
    const question = lesson.questions[nth]
    return question === undefined ? [] : tellReply(replyTo(played, lesson, question, placeOf(letter)))
  })
  const fates = repair === undefined ? [] : tellFate(played, lesson, placeOf(repair))
  if (solution === undefined) return Result.succeed([title, ...replies, ...fates])
  return Result.map(attempt(played, lesson, solution), (tried) => [
    title,
    ...replies,
    ...tellAttempt(tried),
    `  Par: ${sayTrouble(parOf(played, lesson))}`,
    ...fates,
  ])
}
