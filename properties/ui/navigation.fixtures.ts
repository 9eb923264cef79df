/** A navigator without a terminal, worker processes or files. */
import * as Result from "effect/Result"
import { type Lesson, type LessonProgress, LessonRunner, lessons, noProgress } from "#lessons"
import { scenarios } from "#systems"
import { parseTalk } from "../../src/cli/talk/talk-file.ts"
import { tenMinutes } from "../../src/cli/talk/ten-minutes.ts"
import type { NavigatorOptions } from "../../src/ui/navigator.ts"

const runner = new LessonRunner(scenarios)

/** Its searches never finish a run, and its clock stands still. */
export const navigatorOptions = (first: NavigatorOptions["first"]): NavigatorOptions => {
  const progress = new Map<Lesson, LessonProgress>()
  return {
    ...{ first, scenarios, lessons, runner, recent: [] },
    notesOf: (lesson) => progress.get(lesson) ?? noProgress,
    keep: (lesson, notes) => void progress.set(lesson, notes),
    share: () => "",
    talk: () => ({ slides: Result.getOrThrow(parseTalk(tenMinutes, lessons, scenarios)), begins: () => {} }),
    search: () => () => {},
    terminal: { now: () => 0, wake: () => {} },
  }
}
