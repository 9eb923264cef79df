/** Turns the first argument of `grade`, an exercise or the module of an assignment, into the parts to grade. */
import { existsSync, statSync } from "node:fs"
import { basename, dirname, isAbsolute, join } from "node:path"
import * as Effect from "effect/Effect"
import { type AssignmentPart, partsOf } from "#exercises"
import { LessonRunner, lessonsIn } from "#lessons"
import { formatFileError } from "#simulator/files"
import { scenariosIn } from "#simulator/run"
import { escapeControls, listed } from "#simulator/text"
import { findLesson } from "../lesson/answers.ts"
import { exportsOf, knownLessons, knownScenarios, loadAsEffect, setUp } from "../load/catalogue.ts"
import { nextMacrotask } from "../process/events.ts"
import { accept, refuse } from "../usage.ts"
import type { CheckingOptions } from "./answer-process.ts"
import { checkAnswer, type Handout, handoutOf } from "./handout.ts"
import { commandsFor, gradeLesson } from "./lesson-answers.ts"
import type { PartOutcome } from "./outcome.ts"
import { answersTo, type SubmittedFile } from "./submissions.ts"

export interface GradedPart {
  readonly name: string
  readonly points: number
  /** Grades this part of a student's folder. */
  readonly grade: (folder: string) => Effect.Effect<PartOutcome>
}

const withoutAnswer = (status: PartOutcome["status"], line: string) =>
  Effect.succeed<PartOutcome>({ status, feedback: [escapeControls(line)] })

/** Grades the one answer that `find` finds in a folder. Identical copies count as one. */
const gradingWith =
  (
    find: (folder: string) => readonly SubmittedFile[],
    expected: string,
    check: (text: string) => Effect.Effect<PartOutcome>,
  ) =>
  (folder: string): Effect.Effect<PartOutcome> =>
    Effect.matchEffect(Effect.try({ try: () => find(folder), catch: formatFileError }), {
      onFailure: (why) => withoutAnswer("does not load", `the submission cannot be read: ${why}`),
      onSuccess: ([first, ...others]) => {
        if (first === undefined) return withoutAnswer("missing", `the submission has no ${expected}`)
        if (others.every(({ text }) => text === first.text)) return check(first.text)
        const paths = [...new Set([first, ...others].map(({ path }) => path))]
        return withoutAnswer("ambiguous", `there are different answers in ${listed(paths)}; keep only one`)
      },
    })

/** The parts that a path lists. A single exercise is worth 1 point. */
const listedIn = Effect.fnUntraced(function* (path: string) {
  if (!existsSync(path)) return yield* refuse(`there is no exercise or assignment ${path}`)
  if (statSync(path).isDirectory()) return { parts: [{ exercise: path, points: 1 }], module: {} }
  const module = yield* loadAsEffect(() => exportsOf(path))
  const parts = partsOf(Reflect.get(module, "default")).map(
    (part): AssignmentPart =>
      "lesson" in part || isAbsolute(part.exercise) ? part : { ...part, exercise: join(dirname(path), part.exercise) },
  )
  if (parts.length > 0) return { parts, module }
  return yield* refuse(`${path} lists no parts; name an exercise's folder, or export default defineAssignment([…])`)
})

/** A mistake in the teacher's own files must not cost the students their points. */
const refuseBroken = Effect.fnUntraced(function* (handout: Handout, options: CheckingOptions) {
  const { status, feedback } = yield* checkAnswer(handout, handout.starter, { ...options, runs: 1 }, false)
  if (status === "does not load" || status === "does not end")
    return yield* refuse(`the exercise ${handout.name} fails with its own exercise.ts: ${feedback[0]}`)
})

export const partsToGrade = Effect.fnUntraced(function* (
  path: string,
  options: CheckingOptions,
  { load, ascii, jobs }: { readonly load: readonly string[]; readonly ascii: boolean; readonly jobs: number },
) {
  const { parts, module } = yield* listedIn(path)
  const scenarios = [...new Set([...(yield* knownScenarios(load)), ...scenariosIn(module)])]
  const course = [...new Set([...(yield* knownLessons(load)), ...lessonsIn(module)])]
  if (parts.some((part) => "lesson" in part)) yield* setUp(scenarios)
  const runner = new LessonRunner(scenarios)
  const handouts: Handout[] = []
  const graded: GradedPart[] = []
  for (const { points, ...part } of parts) {
    if ("lesson" in part) {
      // A teacher's lesson may have the name of a built-in one.
      const own = lessonsIn(module).find(({ name }) => name === part.lesson)
      const lesson = own ?? (yield* accept(findLesson(course, part.lesson)))
      const files = own === undefined ? load : [...load, basename(path)]
      const check = (args: string) => Effect.map(nextMacrotask, () => gradeLesson(runner, lesson, args, files))
      const expected = `.txt file with the command snowglobe lesson ${lesson.name}`
      graded.push({
        name: lesson.name,
        points,
        grade: gradingWith((folder) => commandsFor(lesson, folder), expected, check),
      })
    } else {
      const handout = yield* handoutOf(part.exercise)
      handouts.push(handout)
      const check = (text: string) => checkAnswer(handout, text, options, ascii)
      const find = (folder: string) => answersTo(handout, handouts, folder)
      graded.push({ name: handout.name, points, grade: gradingWith(find, `${handout.name}/exercise.ts`, check) })
    }
  }
  const columns = ["student", "points", ...graded.map(({ name }) => name)]
  const repeated = columns.find((name, nth) => columns.indexOf(name) !== nth)
  if (repeated !== undefined) return yield* refuse(`${path} would have 2 columns named ${repeated}; rename one part`)
  yield* Effect.forEach(handouts, (handout) => refuseBroken(handout, options), { concurrency: jobs })
  return graded
})
