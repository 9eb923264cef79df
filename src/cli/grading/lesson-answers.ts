/** A lesson is handed in as a text file with the command that the lesson prints. The command is parsed, and never run. */
import { parseArgs } from "node:util"
import {
  formatResult,
  formatTally,
  type Lesson,
  type LessonRunner,
  resultInSlices,
  type Submission,
  submissionCommand,
} from "#lessons"
import { withLoadFlags } from "#simulator/run"
import { escapeControls } from "#simulator/text"
import { finish } from "#simulator/util"
import type { PartOutcome } from "./outcome.ts"
import { filesNamed, type SubmittedFile } from "./submissions.ts"

const shellWords = (line: string): string[] =>
  Array.from(line.matchAll(/(?:'[^']*'|"[^"]*"|\S)+/g), ([word]) =>
    word.replace(/'([^']*)'|"([^"]*)"|\\(.)/g, "$1$2$3"),
  )

/** The arguments of each command for this lesson in a student's text files. */
export const commandsFor = ({ name }: Lesson, folder: string): readonly SubmittedFile[] =>
  filesNamed(/\.txt$/i, folder).flatMap(({ path, text }) =>
    Array.from(text.matchAll(/\bsnowglobe lesson +(.*\S)/g), ([, args = ""]) => ({ path, text: args })).filter(
      ({ text: args }) => shellWords(args)[0] === name,
    ),
  )

const submissionOf = (args: string): Submission => {
  const flag = { type: "string" } as const
  const options = { answers: flag, faults: flag, picks: flag, repair: flag }
  const { answers, faults, picks, repair } = parseArgs({ args: shellWords(args), options, strict: false }).values
  const solution = faults ?? picks
  return {
    ...(typeof answers === "string" && { answers }),
    ...(typeof solution === "string" && { solution }),
    ...(typeof repair === "string" && { repair }),
  }
}

/** Each question, the challenge and the fix earn an equal share of the points. */
export const gradeLesson = (
  runner: LessonRunner,
  lesson: Lesson,
  args: string,
  load: readonly string[],
): PartOutcome => {
  const given = submissionOf(args)
  if (Object.keys(given).length === 0) return { status: "not started", feedback: ["The command has no answers."] }
  const result = finish(resultInSlices(runner, lesson, given))
  const parts = [...result.questions, result.challenge, result.repair]
  const share = parts.filter(({ isRight }) => isRight).length / parts.length
  const lines = [
    ...formatResult(lesson, result),
    "",
    `See the runs: ${withLoadFlags(submissionCommand(lesson, given), load)}`,
  ]
  const feedback = lines.map(escapeControls)
  return share === 1 ? { status: "right", feedback } : { status: "wrong", reason: formatTally(result), share, feedback }
}
