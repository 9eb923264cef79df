/** A lesson is handed in as a text file with the command that the lesson prints. The command is parsed, and never run. */
import { parseArgs } from "node:util"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import { split } from "shlex"
import {
  countRight,
  formatResult,
  formatTally,
  gradeAttempt,
  hasAnswers,
  type Lesson,
  type LessonRunner,
  resultInSlices,
  type Submission,
  submissionCommand,
} from "#lessons"
import { withLoadFlags } from "#simulator/run"
import { escapeControls } from "#simulator/text"
import { finish } from "#simulator/util"
import { validateAnswers } from "../lesson/answers.ts"
import type { PartOutcome } from "./outcome.ts"
import { filesNamed, type SubmittedFile } from "./submissions.ts"

/** The answers in the flags of a command. It is undefined if a quote is not closed. */
const submissionOf = (args: string): Submission | undefined => {
  const words = Option.getOrUndefined(Option.liftThrowable(split)(args))
  if (words === undefined) return undefined
  const flag = { type: "string" } as const
  const options = { answers: flag, faults: flag, picks: flag, repair: flag, "first-repair": flag }
  const { values } = parseArgs({ args: words, options, strict: false })
  const { answers, faults, picks, repair, "first-repair": firstRepair } = values
  const solution = faults ?? picks
  return {
    ...(typeof answers === "string" && { answers: answers.toLowerCase() }),
    ...(typeof solution === "string" && { solution }),
    ...(typeof repair === "string" && { repair: repair.toLowerCase() }),
    ...(typeof firstRepair === "string" && { firstRepair: firstRepair.toLowerCase() }),
  }
}

/** The flags of each different answer to this lesson in a student's text files. A command without answers counts only if there is no other. */
export const commandsFor = ({ name }: Lesson, folder: string): readonly SubmittedFile[] => {
  const all = filesNamed(/\.txt$/i, folder).flatMap(({ path, text }) =>
    Array.from(text.replaceAll("\\\n", "").matchAll(/\bsnowglobe lesson +('[^'\n]*'|\S+)(.*)/g)).flatMap(
      ([, word, args = ""]) => (word === name || word === `'${name}'` ? { path, text: args.trim() } : []),
    ),
  )
  const answered = all.filter(({ text }) => hasAnswers(submissionOf(text) ?? {}))
  const different = new Map(answered.map((each) => [JSON.stringify(submissionOf(each.text)), each]))
  return answered.length === 0 ? all.slice(0, 1) : [...different.values()]
}

/** Why parts of a submission cannot be read. They earn nothing, as a skipped part does. */
const mistakesIn = (runner: LessonRunner, lesson: Lesson, given: Submission): readonly string[] => {
  const attempt = given.solution === undefined ? Result.void : gradeAttempt(runner, lesson, given.solution)
  return [validateAnswers(lesson, given), attempt].flatMap((each) => (each._tag === "Failure" ? each.failure : []))
}

/** Each question, the challenge and the fix earn an equal share of the points. */
export const gradeLesson = (
  runner: LessonRunner,
  lesson: Lesson,
  args: string,
  load: readonly string[],
): PartOutcome => {
  const given = submissionOf(args)
  if (given === undefined) return { status: "does not load", feedback: ["A quote in the command is not closed."] }
  if (!hasAnswers(given)) return { status: "not started", feedback: ["The command has no answers."] }
  const result = finish(resultInSlices(runner, lesson, given))
  const [right, all] = countRight(result)
  const share = right / all
  const mistakes = mistakesIn(runner, lesson, given).map((why) => `Not understood: ${why}`)
  const closing =
    mistakes.length > 0 ? mistakes : [`See the runs: ${withLoadFlags(submissionCommand(lesson, given), load)}`]
  const feedback = [...formatResult(lesson, result), "", ...closing].map(escapeControls)
  const reason = `${formatTally(result)}${mistakes.length > 0 ? ", partly not understood" : ""}`
  return share === 1 ? { status: "right", feedback } : { status: "wrong", reason, share, feedback }
}
