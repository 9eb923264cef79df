/** What a student finds after leaving a lesson, and whether the picture of a wrong fix agrees with its text. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type Lesson, type LessonProgress, LessonRunner, lessons, letterOf, noProgress } from "#lessons"
import type { Interruptible } from "#simulator/util"
import { scenarios } from "#systems"
import type { NavigatorOptions } from "../../src/ui/navigator.ts"
import { runs } from "../support/thorough/scale.ts"
import { lessonNamed, toLesson, User } from "./user.ts"

/** Opens a lesson with some progress. `saved` gets every later state of it. */
const resume = (name: string, progress: Partial<LessonProgress> = {}, more: Partial<NavigatorOptions> = {}) => {
  const saved = [{ ...noProgress, ...progress }]
  const user = new User(toLesson(name), {
    lessons: [lessonNamed(name)],
    notesOf: () => saved.at(-1) ?? expect.fail(),
    keep: (_, notes) => void saved.push(notes),
    ...more,
  })
  return { user, saved }
}

const reopen = "escape enter"

describe("a student's progress", () => {
  it("continues at the question that is not answered yet", () => {
    const { user } = resume("consistent-hashing")
    expect(user.does(`space a space space wait space ${reopen}`).screen).toMatch(/PREDICT.*Now the store uses/s)
  })

  it("has a solution as soon as the challenge is won", () => {
    const { user } = resume("quorums", { next: "break it" })
    expect(user.does("c space wait c space wait").screen).toContain("✔ reached")
    expect(user.does(reopen).screen).toContain("your best: 1 fault")
  })

  it("never goes down while a finished lesson is repeated", () => {
    const finished = { isOver: true, answers: "bbb", solution: "be", repair: "b" }
    const actions = fc.constantFrom("space a", "b space space space space", "enter", "u a e", reopen)
    return fc.assert(
      fc.property(fc.constantFrom("predict", "break it"), fc.array(actions, { minLength: 5 }), (next, script) => {
        const { user, saved } = resume("consistent-hashing", { ...finished, next })
        user.does(script.join(" "))
        for (const notes of saved)
          expect(notes).toMatchObject({
            ...finished,
            answers: expect.stringMatching(/^...$/),
            repair: expect.any(String),
          })
      }),
      { numRuns: runs(3), endOnFailure: true },
    )
  })
})

it("a grade does not repeat the answer as its measurement", () => {
  expect(resume("quorums").user.does("space a wait").screen).toContain("The answer is: the old value. The reason")
})

/** Prefetches no run of a question, and the trials of only one fix. */
const runnerOfFix = (letter: string): LessonRunner =>
  new (class extends LessonRunner {
    override prefetch(lesson: Lesson): Interruptible<void> {
      const repairs = lesson.repairs.filter((_, nth) => letterOf(nth) === letter)
      return super.prefetch({ ...lesson, questions: [], repairs })
    }
  })(scenarios)

it.each([
  [3, "c", "marks the torn entry", /1 safe for now \+ 1 at risk.*n2 [^\n]*✗ torn/s],
  [8, "c", "has the ratio of the keys on the board", /52 keys.*owns 2\.2× its/s],
  [10, "a", "names a client and a value", /c\d should read k\d+ = \w+ or a newer value/],
  [15, "c wait space", "has a cross for each lost job", /lost ─+ 2 ╮\n.*│✗ ?✗ /],
  [22, "a", "ends its chart with the run", /\n +0 s .* 20 s *\n/],
])("lesson %i, after the keys %s, %s", (number, keys, _, expected) => {
  const { name } = lessons[number - 1] ?? expect.fail()
  const { user } = resume(name, { next: "repair it" }, { runner: runnerOfFix(keys.charAt(0)) })
  expect(user.does(`${keys} wait`).screen).toMatch(expected)
})

describe("a challenge", () => {
  const challengeOf = (number: number) => resume(lessons[number - 1]?.name ?? expect.fail(), { next: "break it" }).user

  it("is won without its remaining pauses", () => {
    expect(challengeOf(4).does("c space wait").screen).toContain("✔ reached")
  })

  it("lets the student heal only their own faults, because the script's are graded too", () => {
    const user = challengeOf(6)
    expect(user.does("h").screen).toContain("You can heal only your own faults")
    const partitioned = user.does("c h").navigator.top
    if (partitioned?._tag !== "lesson") return expect.fail()
    const { activeFaults } = partitioned.model.scene().scene.view
    expect(activeFaults.map(({ fault }) => fault.kind)).toEqual(["partition"])
  })
})
