/** Lessons and talks in the terminal UI: the entry points and the lesson menu. */
import {
  byChapter,
  formatLessonProgress,
  formatTimeSpent,
  type Lesson,
  type LessonProgress,
  type LessonRunner,
} from "#lessons"
import { openScreen, type Screen, type ScreenResult, type ShowOptions } from "../app.tsx"
import { paintOverlay } from "../panels/overlays.ts"
import type { MenuItem, Overlay } from "../scene.ts"
import { paintTooSmall } from "../screen.ts"
import { Guide } from "./guide.ts"
import { paintGuide } from "./paint.ts"
import { Presenter, type PresenterOptions } from "./presenter.ts"

export interface LessonsOptions
  extends ListOptions,
    Pick<ShowOptions, "stdin" | "stdout" | "process" | "ascii" | "scenarios"> {
  /** The lesson to open instead of the menu. */
  readonly first?: Lesson
  /** Faults that solve the lesson's challenge. They are run first. */
  readonly shown?: string
  readonly keep: (lesson: Lesson, notes: LessonProgress) => void
  /** Returns the command with which others can check the learner's answers. */
  readonly share: (lesson: Lesson, notes: LessonProgress) => string
}

export type TalkOptions = PresenterOptions & Pick<ShowOptions, "stdin" | "stdout" | "process" | "ascii">

const fps = 24
/** The milliseconds per frame spent on precomputing runs. The limit keeps the keyboard responsive. */
const workMillis = 15

/** Precomputes runs, then advances by one frame. Returns whether more frames are needed. */
const advanceFrame = (shown: Guide | Presenter, millis: number): boolean => {
  const until = performance.now() + workMillis
  let isAhead = false
  while (!isAhead && performance.now() < until) isAhead = !shown.work()
  return shown.frame(Math.min(millis, 100)) || !isAhead
}

/** Presents a talk until the speaker quits. */
export const showTalk = ({ stdin, stdout, process, ascii, ...options }: TalkOptions): Promise<ScreenResult> => {
  let opened: Screen | undefined
  const presenter = new Presenter({
    ...options,
    size: { width: stdout.columns, height: stdout.rows },
    live: { now: () => performance.now(), wake: () => opened?.wake() },
  })
  return openScreen({
    ...{ stdin, stdout, process, ascii, fps },
    theme: "dark",
    paint: (canvas) => {
      if (!paintTooSmall(canvas)) presenter.paint(canvas)
    },
    key: (name, screen) => {
      opened = screen
      presenter.press(name)
      if (presenter.hasQuit) screen.quit()
    },
    frame: (millis) => advanceFrame(presenter, millis),
  })
}

/** Shows lessons until the learner quits. */
export const showLessons = (options: LessonsOptions): Promise<ScreenResult> => {
  const { lessons, first, shown, notesOf, keep, share, ...screen } = options
  const guideTo = (lesson: Lesson, shown?: string): Guide =>
    new Guide({
      ...screen,
      now: () => performance.now(),
      size: { width: screen.stdout.columns, height: screen.stdout.rows },
      ...(shown !== undefined && { shown }),
      lesson,
      number: lessons.indexOf(lesson) + 1,
      notes: notesOf(lesson),
      keep: (notes) => keep(lesson, notes),
      share: (notes) => share(lesson, notes),
    })
  let list = new LessonList(options)
  let lesson = first
  let guide = lesson && guideTo(lesson, shown)
  /** Opens the next lesson, or the menu after the last one. */
  const goOn = (): void => {
    lesson = lesson && lessons[lessons.indexOf(lesson) + 1]
    guide = lesson && guideTo(lesson)
    list = new LessonList(options)
  }
  return openScreen({
    ...screen,
    theme: "dark",
    fps,
    paint: (canvas) => {
      if (paintTooSmall(canvas)) return
      if (guide !== undefined) paintGuide(canvas, guide)
      else paintOverlay(canvas, list.overlay)
    },
    key: (name, { quit }) => {
      if (guide !== undefined) {
        guide.press(name)
        if (guide.exit === "next") goOn()
        else if (guide.exit === "quit") quit()
      } else if (name === "q" || name === "ctrl+c" || name === "escape") quit()
      else {
        lesson = list.press(name)
        guide = lesson && guideTo(lesson)
      }
    },
    frame: (millis) => {
      if (guide === undefined) return false
      return advanceFrame(guide, millis)
    },
  })
}

interface ListOptions {
  readonly lessons: readonly Lesson[]
  readonly runner: LessonRunner
  readonly notesOf: (lesson: Lesson) => LessonProgress
}

/** The lesson menu, with the progress, score and time spent for each lesson. */
class LessonList {
  readonly #options: ListOptions
  /** The cursor, and the digits typed to move it. */
  #chosen: number
  #typed = ""

  /** The cursor starts at the first unfinished lesson. */
  constructor(options: ListOptions) {
    this.#options = options
    const next = options.lessons.findIndex((lesson) => !options.notesOf(lesson).isOver)
    this.#chosen = Math.max(0, next)
  }

  /** Handles a key. Returns a lesson if the key chose one. */
  press(key: string): Lesson | undefined {
    const { lessons } = this.#options
    if (key === "enter" || key === "space") return lessons[this.#chosen]
    const move = { up: -1, k: -1, down: 1, j: 1, pageup: -10, pagedown: 10 }[key] ?? 0
    this.#typed = /^\d$/.test(key) ? `${this.#typed}${key}`.slice(-2) : ""
    const named = Number(this.#typed) - 1
    const to = lessons[named] === undefined ? this.#chosen + move : named
    this.#chosen = Math.min(lessons.length - 1, Math.max(0, to))
    return undefined
  }

  get overlay(): Extract<Overlay, { readonly _tag: "menu" }> {
    const { lessons, runner, notesOf } = this.#options
    const itemOf = (lesson: Lesson): MenuItem => {
      const notes = notesOf(lesson)
      return {
        key: String(lessons.indexOf(lesson) + 1),
        label: lesson.title,
        description: formatLessonProgress(runner, lesson, notes),
        note: formatTimeSpent(notes),
      }
    }
    const items = [...byChapter(lessons)].flatMap(([label, members]): readonly MenuItem[] => [
      { label, description: "", isHeading: true },
      ...members.map(itemOf),
    ])
    return {
      _tag: "menu",
      title: "lessons",
      items,
      chosen: items.findIndex(({ key }) => key === String(this.#chosen + 1)),
      hint: "↑↓ or a number select · enter start · q quit",
    }
  }
}
