/** Lessons on the stage, step by step: what counts as the learner's own, what is remembered, and where a lesson goes on. */
import { describe, expect, it } from "vitest"
import { type Lesson, lessons, type Notes, noNotes, Played } from "#lessons"
import { scenarios } from "#scenarios"
import { Guide } from "../../src/ui/lesson/guide.ts"
import { paintLesson } from "../../src/ui/lesson/paint.ts"
import { Canvas } from "../../src/ui/terminal/canvas.ts"

const played = new Played(scenarios)

/** Somebody at a screen of this size, on which time goes by only while they wait. */
const pupilOf = (lesson: Lesson, [columns, rows]: readonly [number, number], before: Notes = noNotes) => {
  let notes = before
  const keep = (now: Notes) => {
    notes = now
  }
  const number = lessons.indexOf(lesson) + 1
  const share = ({ answers }: Notes) => `lesson ${number} --answers ${answers}`
  const guide = new Guide({ lesson, number, played, scenarios, notes, keep, share })
  const screen = () => {
    const canvas = new Canvas(columns, rows)
    paintLesson(canvas, guide.sight())
    return canvas.toString()
  }
  return {
    guide,
    screen,
    notes: () => notes,
    press: (...keys: readonly string[]) => {
      for (const key of keys) guide.press(key)
    },
    /** Waits for words beside the stage. */
    until: (words: string | RegExp) => {
      const isThere = () =>
        guide.sight().lines.some(({ lead = "", words: said }) => `${lead} ${said}`.search(words) >= 0)
      for (let tenths = 0; !isThere(); tenths++) {
        expect(tenths, `${words} is not on\n${screen()}`).toBeLessThan(900)
        guide.frame(100)
        guide.work()
      }
      return screen()
    },
  }
}

describe("the challenge", () => {
  const lesson = lessons.find(({ title }) => title === "Split brain") as Lesson

  it("counts the learner's own faults while they last, and keeps the best", { tags: "slow" }, () => {
    const pupil = pupilOf(lesson, [80, 24], { ...noNotes, next: "break it" })
    while (pupil.guide.sight().scene.view.at < 100_000) pupil.guide.frame(100)
    pupil.press("i")
    pupil.until(/^You 1 fault, \d+ ms$/)
    expect(pupil.until("✔ reached")).toContain("Best")
    pupil.press("enter")
    expect(pupil.notes()).toMatchObject({
      next: "repair it",
      solution: expect.stringMatching(/^isolate:n1@\d+ms\+\d+ms$/),
    })
  })

  it("takes everything back, and judges nothing that is not a fault of theirs", () => {
    const pupil = pupilOf(lesson, [80, 24], { ...noNotes, next: "break it" })
    pupil.guide.frame(500)
    pupil.press("x", "x")
    pupil.until("✗ not reached")
    pupil.press("u")
    pupil.until("nothing yet")
    expect(pupil.notes().solution).toBeUndefined()
  })
})

it("goes on where it was left, and begins anew once it is over", () => {
  const lesson = lessons[7] as Lesson
  expect(pupilOf(lesson, [80, 24], { ...noNotes, next: "verify" }).screen()).toContain("4 REPAIR IT")
  expect(pupilOf(lesson, [80, 24], { ...noNotes, isOver: true }).screen()).toContain("1 PREDICT")
})
