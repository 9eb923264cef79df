import { type Lesson, type Played, shared, tellLesson } from "#lessons"
import { parseTime, withLoaded } from "#run"
import { Film } from "#ui/stage"
import { escaped } from "../svg/cells.ts"
import { details, drawing, written } from "./html.ts"
import { sheetOf } from "./panel.ts"
import { shortened } from "./embedded-run.ts"

/** A lesson to export as a page. */
export interface Teaching {
  readonly lesson: Lesson
  readonly number: number
  readonly played: Played
  /** The files that the command line needs as `--load` for this lesson. */
  readonly load: readonly string[]
  /** Links to the index page and to the next lesson, if the page is part of a site. */
  readonly home?: string
  readonly next?: string | undefined
}

export const lessonPageOf = ({ lesson, number, played, load, home, next }: Teaching, script: string): string => {
  const { title, scene, invariant, questions } = lesson
  const { scenario, input } = played.input(lesson, {})
  const at = Math.max(0, (parseTime(questions[0]?.at ?? "") ?? 0) - 1)
  const film = new Film(scenario, input, { from: at, about: [invariant] })
  while (film.now < at && film.result === undefined) film.make(1000)
  return written({
    title: `${title} · a lesson`,
    about: `Lesson ${number} · ${escaped(scenario.name)}`,
    heading: escaped(title),
    look: "plain",
    verdict: escaped(scene),
    caption: "",
    picture: drawing(film, { at, rate: 1 }, "The run is paused just before the event that the question is about."),
    lesson: questions.map(sheetOf).join(""),
    steps: "",
    command: withLoaded(shared(number, {}), load),
    more: details("Full lesson text, with answers", [...tellLesson(played, number, lesson)].flat()),
    sent: { input: shortened(scenario, input), from: at, about: [invariant], load, lesson: { title, number, next } },
    script,
    home,
  })
}
