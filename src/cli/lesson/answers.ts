/** A learner's answers: grading those that are given as flags, and saving progress to a file. */

import { createHash } from "node:crypto"
import { existsSync } from "node:fs"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import {
  formatAttempt,
  formatGradedAnswer,
  formatLessonTitle,
  formatScore,
  goalOf,
  gradeAnswer,
  gradeAttempt,
  gradeRepair,
  indexOfLetter,
  isPuzzle,
  isValidSubmission,
  type Lesson,
  type LessonProgress,
  type LessonRunner,
  lessonSteps,
  lettersOf,
  noProgress,
  parOf,
  type Submission,
} from "#lessons"
import { closestName, quote } from "#simulator/text"
import { writeState } from "../output/files.ts"
import { readText, refuse, type UsageError } from "../usage.ts"

/** Finds a lesson by the name or the number that the user typed. */
export const findLesson = (lessons: readonly Lesson[], typed: string): Result.Result<Lesson, string> => {
  const found = /^\d+$/.test(typed) ? lessons[Number(typed) - 1] : lessons.find(({ name }) => name === typed)
  if (found !== undefined) return Result.succeed(found)
  const suggestion = /^\d+$/.test(typed)
    ? undefined
    : closestName(
        typed,
        lessons.map(({ name }) => name),
      )
  const hint = suggestion === undefined ? "" : `did you mean ${suggestion}? `
  return Result.fail(
    `there is no lesson ${quote(typed)}; ${hint}choose a number from 1 to ${lessons.length}, or a name from snowglobe lesson`,
  )
}

/** Returns an error message if `--answers` or `--repair` has letters that the lesson does not offer. */
const validateAnswers = (lesson: Lesson, given: Submission): string | undefined => {
  const { questions, repairs } = lesson
  if (isValidSubmission(lesson, given)) return undefined
  if (!isValidSubmission(lesson, { answers: given.answers ?? "" }))
    return `--answers ${given.answers} must have one letter per question: ${questions.map(({ answers }) => lettersOf(answers).join(", ")).join("; then ")}`
  return `--repair ${given.repair} must be one of ${lettersOf(repairs).join(", ")}`
}

interface Grade {
  readonly lines: readonly string[]
  /** Whether all that was submitted is right. */
  readonly isRight: boolean
}

/** Grades the predictions, the solution and the fix. Fails with a one-line error if the submission is invalid. */
export const gradeAnswers = (
  runner: LessonRunner,
  number: number,
  lesson: Lesson,
  given: Submission,
): Result.Result<Grade, string> =>
  Result.gen(function* () {
    const wrong = validateAnswers(lesson, given)
    if (wrong !== undefined) return yield* Result.fail(wrong)
    const { answers = "", solution, repair } = given
    const [title = ""] = formatLessonTitle(number, lesson)
    const grades = [...answers].flatMap((letter, nth): Grade | [] => {
      const question = lesson.questions[nth]
      if (question === undefined) return []
      const answer = gradeAnswer(runner, lesson, question, indexOfLetter(letter))
      return { lines: formatGradedAnswer(runner, lesson, answer), isRight: answer.isRight === true }
    })
    if (solution !== undefined) {
      const tried = yield* gradeAttempt(runner, lesson, solution)
      const lines = [...formatAttempt(runner, lesson, tried), `  Par: ${formatScore(parOf(runner, lesson))}`]
      grades.push({ lines, isRight: tried.isMet })
    }
    if (repair !== undefined) grades.push(gradeRepair(runner, lesson, indexOfLetter(repair)))
    return { lines: [title, ...grades.flatMap(({ lines }) => lines)], isRight: grades.every(({ isRight }) => isRight) }
  })

/** A hash of the texts to which a submission refers. A letter means nothing without its question and its options. */
const editionOf = (lesson: Lesson): string => {
  const { questions, challenge, repairs } = lesson
  const texts = [
    questions.map(({ prompt, answers }) => [prompt, answers.map(({ text }) => text)]),
    [lesson.rule.text, goalOf(lesson), isPuzzle(challenge) ? challenge.pieces : []],
    repairs.map(({ text }) => text),
  ]
  return createHash("sha256").update(JSON.stringify(texts)).digest("hex").slice(0, 12)
}

const Entry = Schema.Struct({
  edition: Schema.optionalKey(Schema.String),
  next: Schema.optionalKey(Schema.Literals(lessonSteps)),
  isOver: Schema.Boolean,
  answers: Schema.optionalKey(Schema.String),
  solution: Schema.optionalKey(Schema.String),
  repair: Schema.optionalKey(Schema.String),
  seconds: Schema.Finite,
})
/** Progress is keyed by name, because the numbers of lessons may change. */
const File = Schema.fromJsonString(Schema.Record(Schema.String, Entry))

/** If the lesson has changed since its entry was saved, the submission is dropped. A finished lesson stays finished. */
const progressOf = (lesson: Lesson, { edition, ...saved }: typeof Entry.Type = noProgress): LessonProgress =>
  edition === editionOf(lesson) ? saved : { isOver: saved.isOver, seconds: saved.seconds }

/** Progress is saved below the working directory. */
const file = ".snowglobe/lessons.json"

export interface ProgressStore {
  readonly notesOf: (lesson: Lesson) => LessonProgress
  readonly keep: (lesson: Lesson, notes: LessonProgress) => void
}

/** Reads the saved progress, and fails with a `UsageError` if the file is unreadable. Failures to save are ignored. */
export const openProgressStore: Effect.Effect<ProgressStore, UsageError> = Effect.gen(function* () {
  let all = existsSync(file) ? yield* Schema.decodeEffect(File)(yield* readText(file)) : {}
  return {
    notesOf: (lesson) => progressOf(lesson, all[lesson.name]),
    keep: (lesson, notes) => {
      all = { ...all, [lesson.name]: { ...notes, edition: editionOf(lesson) } }
      try {
        writeState(file, `${JSON.stringify(all, undefined, 2)}\n`)
      } catch {
        // The directory may be read-only. The lesson still works without saving.
      }
    },
  } satisfies ProgressStore
}).pipe(Effect.catch(() => refuse(`cannot read the lesson progress in ${file}; delete the file to start over`)))
