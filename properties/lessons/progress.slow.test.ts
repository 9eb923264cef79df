/** Saved answers are read only by the lesson to which they were given. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { beforeEach, expect, it } from "vitest"
import { isPuzzle, type Lesson, type LessonProgress, lessons, noProgress } from "#lessons"
import { openProgressStore } from "../../src/cli/lesson/answers.ts"

beforeEach(() => {
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "snowglobe-progress-"))]
  process.chdir(folder)
  return () => {
    process.chdir(before)
    rmSync(folder, { recursive: true })
  }
})

const open = () => Effect.runPromise(openProgressStore)

const saved: LessonProgress = { next: "verify", isOver: false, answers: "b", solution: "be", repair: "a", seconds: 9 }

const changesOf = ({ questions, challenge, repairs, rule }: Lesson): readonly Partial<Lesson>[] => [
  { questions: questions.map((each) => ({ ...each, answers: each.answers.toReversed() })) },
  { questions: questions.map((each) => ({ ...each, prompt: "Is the opposite true?" })) },
  // Only a puzzle has a goal of its own. That of any other challenge is to violate the rule.
  isPuzzle(challenge)
    ? { challenge: { ...challenge, goal: "Reach another goal." } }
    : { rule: { ...rule, text: "Another rule holds." } },
  { repairs: repairs.toReversed() },
]

it("keeps a submission until its questions, its challenge or its fixes change", async () => {
  for (const lesson of lessons) (await open()).keep(lesson, saved)
  const { notesOf } = await open()
  for (const lesson of lessons) {
    expect(notesOf({ ...lesson, title: "Another title" })).toEqual(saved)
    for (const change of changesOf(lesson))
      expect(notesOf({ ...lesson, ...change })).toEqual({ isOver: false, seconds: 9 })
  }
})

it("reads no answer from an entry without an edition, or from that of a deleted lesson", async () => {
  mkdirSync(".snowglobe")
  writeFileSync(".snowglobe/lessons.json", JSON.stringify({ deleted: saved, quorums: { ...saved, isOver: true } }))
  const { notesOf } = await open()
  for (const lesson of lessons)
    expect(notesOf(lesson)).toEqual(lesson.name === "quorums" ? { isOver: true, seconds: 9 } : noProgress)
})
