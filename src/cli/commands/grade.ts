/** `snowglobe grade ASSIGNMENT SUBMISSIONS` grades a class. After a signal it prints the finished students, writes no file, and exits with 2. */
import { basename, join, resolve } from "node:path"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { formatFileError } from "#simulator/files"
import { launcher, plural, quote } from "#simulator/text"
import * as flags from "../flags.ts"
import { checkingFlags, checkingOptionsOf } from "../grading/answer-process.ts"
import { checkGradeFiles, writeGradeFiles } from "../grading/grade-files.ts"
import {
  formatCsv,
  formatFeedback,
  formatGradescope,
  formatGradeTable,
  gradebookJson,
  gradeOfStudent,
} from "../grading/gradebook.ts"
import type { PartOutcome } from "../grading/outcome.ts"
import { type GradedPart, partsToGrade } from "../grading/parts.ts"
import { entriesOf } from "../grading/submissions.ts"
import { printLines } from "../output/console.ts"
import { formatClock, statusLine } from "../output/progress.ts"
import { parseInteger } from "../parsers.ts"
import { maxJobs, searchDefaults } from "../pool/pool.ts"
import { awaitSignal } from "../process/events.ts"
import { exitWith } from "../process/invocation.ts"
import { acceptOr, note, refuse, UsageError } from "../usage.ts"
import { root } from "./root.ts"

interface Student {
  readonly name: string
  readonly folder: string
  readonly outcomes: Map<GradedPart, PartOutcome>
}

/** The students in `submissions`. With `isSingle`, that folder is itself the only submission. */
const studentsIn = Effect.fnUntraced(function* (submissions: string, isSingle: boolean, outputs: readonly string[]) {
  const { students, others } = yield* Effect.try({
    try: () => entriesOf(submissions),
    catch: (error) => new UsageError({ line: `cannot read ${quote(submissions)}: ${formatFileError(error)}` }),
  })
  const student = (folder: string): Student => ({ name: basename(resolve(folder)), folder, outcomes: new Map() })
  if (isSingle) return [student(submissions)]
  const isInput = (name: string) => outputs.every((output) => resolve(output) !== resolve(submissions, name))
  const folders = students.filter(isInput).map((name) => join(submissions, name))
  if (folders.length === 0) return yield* refuse(`${quote(submissions)} must have a folder for each student`)
  for (const name of others.filter(isInput)) yield* note(`skipping ${quote(name)}, which is not a student's folder`)
  return folders.map(student)
})

/** Fills in the outcomes of the students, and shows the progress. */
const gradeAll = (students: readonly Student[], parts: readonly GradedPart[], jobs: number) => {
  const tasks = students.flatMap((student) => parts.map((part) => ({ student, part })))
  const [line, startedAt] = [statusLine(), performance.now()]
  let done = 0
  const showProgress = Effect.sync(() =>
    line?.write(
      `graded ${done} of ${plural(tasks.length, "answer")} · ${formatClock(performance.now() - startedAt)} · Ctrl-C stops`,
    ),
  )
  const gradeOne = Effect.fnUntraced(function* ({ student, part }: (typeof tasks)[number]) {
    const outcome = yield* part.grade(student.folder)
    student.outcomes.set(part, outcome)
    done++
    // These two need a decision of the teacher.
    const subject = `${student.name}, ${part.name}`
    if (outcome.status === "ambiguous") yield* note(`${subject}: ${outcome.feedback[0]}`)
    if (outcome.status === "unknown") yield* note(`${subject}: the result is unknown; read the feedback`)
  })
  return Effect.forEach(tasks, gradeOne, { concurrency: jobs, discard: true }).pipe(
    Effect.raceFirst(Effect.forever(Effect.andThen(showProgress, Effect.sleep("250 millis")))),
    Effect.ensuring(Effect.sync(() => line?.wipe())),
  )
}

export const grade = Command.make(
  "grade",
  {
    assignment: Argument.String("assignment").pipe(
      Argument.withDescription("The folder of an exercise, or a module that lists several parts with their points"),
    ),
    submissions: Argument.String("submissions").pipe(
      Argument.withDescription("A folder with one folder for each student"),
    ),
    csv: flags.text("csv", "FILE", "Write each student's points to this file"),
    feedback: flags.text("feedback", "DIR", "Write a file for each student to this folder (default: feedback)"),
    gradescope: flags.text(
      "gradescope",
      "FILE",
      "Grade <submissions> as one student's folder, and write Gradescope's results to this file",
    ),
    ...checkingFlags,
    jobs: flags.jobs,
    json: flags.json,
  },
  Effect.fnUntraced(function* (typed) {
    const { ascii, load } = yield* root
    const options = yield* checkingOptionsOf(typed)
    const jobs = yield* acceptOr(typed.jobs, searchDefaults.jobs, (text) => parseInteger("jobs", text, 1, maxJobs))
    const [csv, gradescope] = [Option.toArray(typed.csv), Option.toArray(typed.gradescope)]
    const feedback = Option.getOrElse(typed.feedback, () => "feedback")
    const feedbackFile = (student: string) => join(feedback, `${student}.txt`)
    const students = yield* studentsIn(typed.submissions, gradescope.length > 0, [feedback, ...csv])
    yield* checkGradeFiles([...csv, ...gradescope, ...students.map(({ name }) => feedbackFile(name))])

    let parts: readonly GradedPart[] = []
    const grading = Effect.flatMap(partsToGrade(typed.assignment, options, { load, ascii, jobs }), (found) => {
      parts = found
      return gradeAll(students, parts, jobs)
    })
    const isInterrupted = yield* Effect.raceFirst(Effect.as(grading, false), Effect.as(awaitSignal, true))
    const grades = students
      .filter(({ outcomes }) => outcomes.size > 0 && outcomes.size === parts.length)
      .map(({ name, outcomes }) =>
        gradeOfStudent(
          name,
          [...outcomes].toSorted(([a], [b]) => parts.indexOf(a) - parts.indexOf(b)),
        ),
      )
    const book = { seed: options.seed, parts, students: grades }
    yield* printLines(typed.json ? [JSON.stringify(gradebookJson(book))] : formatGradeTable(book))
    if (isInterrupted) {
      yield* note(`interrupted after ${grades.length} of ${plural(students.length, "student")}, so no file was written`)
      return yield* exitWith(2)
    }
    const files = new Map(csv.map((path) => [path, formatCsv(book)]))
    for (const each of grades) {
      for (const path of gradescope) files.set(path, formatGradescope(each))
      files.set(feedbackFile(each.student), formatFeedback(each))
    }
    yield* writeGradeFiles(files)
    const written = [...csv, ...gradescope].map((path) => `${quote(path)} and `).join("")
    yield* note(
      `graded ${plural(grades.length, "student")} with seed ${options.seed}; see ${written}the feedback in ${quote(feedback)}`,
    )
  }),
).pipe(
  Command.withDescription("Grade the exercises and lessons of a class, and write feedback for each student"),
  Command.withExamples([
    { description: "Grade one exercise", command: `${launcher} grade failover submissions --csv grades.csv` },
    {
      description: "Grade an assignment with a seed of your own",
      command: `${launcher} grade homework.ts submissions --seed 4711`,
    },
  ]),
)
