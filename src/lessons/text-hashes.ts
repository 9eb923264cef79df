/** The hashes of a lesson's texts, which tie saved answers to their questions. A page gets them ready-made. */
import { createHash } from "node:crypto"
import { goalOf } from "./format.ts"
import { isPuzzle } from "./grading.ts"
import type { Lesson } from "./lesson.ts"
import type { TextHashes } from "./saved-progress.ts"

const hashOf = (texts: unknown): string => createHash("sha256").update(JSON.stringify(texts)).digest("hex").slice(0, 12)

export const textHashesOf = (lesson: Lesson): TextHashes => {
  const { challenge, rule } = lesson
  const questions = lesson.questions.map(({ prompt, answers }) => [prompt, answers.map(({ text }) => text)])
  const goal = [rule.text, goalOf(lesson), isPuzzle(challenge) ? challenge.pieces : []]
  const repairs = lesson.repairs.map(({ text }) => text)
  return {
    asked: { questions: questions.map(hashOf), challenge: hashOf(goal), repairs: hashOf(repairs) },
    edition: hashOf([questions, goal, repairs]),
  }
}
