/** Takes a lesson by its keys, and visits every run that it can show. The test of the screens and lesson-screens.ts both use this. */
import { isPuzzle, type Lesson, type LessonRunner, letterOf, noProgress } from "#lessons"
import { scenarios } from "#systems"
import { Guide } from "../../src/ui/lesson/lesson-controller.ts"
import type { Presenter } from "../../src/ui/lesson/talk-controller.ts"
import type { Size } from "../../src/ui/terminal/canvas.ts"

/** A screen that waits for a key. `guide` shows it until the walk continues. */
export interface RestingScreen {
  readonly label: string
  readonly guide: Guide
}

/** Advances until nothing moves. */
export const settle = (model: Guide | Presenter): void => {
  for (let frames = 0; frames < 5000; frames++) {
    while (model.work());
    if (!model.frame(250)) return
  }
  throw new Error("The screen does not come to rest.")
}

/** Yields the resting screens of a lesson. `number` is the lesson's position in the course. */
export function* walk(runner: LessonRunner, lesson: Lesson, number: number, size: Size): Generator<RestingScreen> {
  const options = { lesson, number, runner, scenarios, size, keep: () => {}, share: () => "…", now: () => 0 }
  const guide = new Guide({ ...options, notes: noProgress })
  const after = (label: string, ...keys: readonly string[]): RestingScreen => {
    for (const key of keys) guide.press(key)
    settle(guide)
    return { label, guide }
  }
  yield after("intro")
  for (const [nth, { answers }] of lesson.questions.entries()) {
    yield after(`predict ${nth + 1}`, "space")
    yield after(`watch ${nth + 1}`, letterOf(answers.findIndex(({ rightIf }) => rightIf !== undefined)))
    yield after(`other run ${nth + 1}`, "y")
  }
  yield after(isPuzzle(lesson.challenge) ? "puzzle" : "challenge", "space")
  yield after("hint", "?", "?")
  yield after("solution", "?")
  yield after("repair", "enter")
  for (const [nth, repair] of lesson.repairs.entries())
    yield after(`verify ${letterOf(nth)} ${runner.passes(lesson, repair) ? "passes" : "fails"}`, letterOf(nth))
  guide.press("space")
  for (let page = 1; guide.exit === "no"; page++, guide.press("space")) yield after(`summary ${page}`)
}
