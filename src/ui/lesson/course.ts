/** The model of `lesson`: the menu of lessons, and the lesson that is open. */
import {
  byChapter,
  formatLessonProgress,
  formatTimeSpent,
  type Lesson,
  type LessonProgress,
  type LessonRunner,
} from "#lessons"
import type { Scenario } from "#simulator/run"
import type { MenuItem, MenuOverlay } from "../scene.ts"
import { Guide, type LessonScene } from "./lesson-controller.ts"

export interface CourseOptions extends ListOptions {
  readonly scenarios: readonly Scenario[]
  /** The wall clock, in milliseconds. */
  readonly now: () => number
  /** The lesson to open instead of the menu. */
  readonly first?: Lesson
  /** Faults that solve the lesson's challenge. They are run first. */
  readonly shown?: string
  readonly keep: (lesson: Lesson, notes: LessonProgress) => void
  /** Returns the command with which others can check the learner's answers. */
  readonly share: (lesson: Lesson, notes: LessonProgress) => string
}

export class Course {
  readonly #options: CourseOptions
  #list: LessonList
  #open: { readonly guide: Guide; readonly number: number } | undefined
  #size = { width: 80, height: 24 }
  hasQuit = false

  constructor(options: CourseOptions) {
    this.#options = options
    this.#list = new LessonList(options)
    this.#begin(options.first, options.shown)
  }

  /** Opens a lesson, or else returns to the menu. */
  #begin(lesson: Lesson | undefined, shown?: string): void {
    const { lessons, runner, scenarios, now, notesOf, keep, share } = this.#options
    this.#open = undefined
    if (lesson === undefined) return
    const number = lessons.indexOf(lesson) + 1
    const guide = new Guide({
      ...{ lesson, number, runner, scenarios, now, size: this.#size },
      ...(shown !== undefined && { shown }),
      notes: notesOf(lesson),
      keep: (notes) => keep(lesson, notes),
      share: (notes) => share(lesson, notes),
    })
    this.#open = { guide, number }
  }

  press(key: string): void {
    if (this.#open === undefined) {
      this.hasQuit = key === "q" || key === "ctrl+c" || key === "escape"
      this.#begin(this.#list.press(key))
      return
    }
    const { guide, number } = this.#open
    guide.press(key)
    this.hasQuit = guide.exit === "quit"
    if (guide.exit !== "next") return
    this.#list = new LessonList(this.#options)
    this.#begin(this.#options.lessons[number])
  }

  frame(millis: number): boolean {
    return this.#open?.guide.frame(millis) ?? false
  }

  work(): boolean {
    return this.#open?.guide.work() ?? false
  }

  resize(width: number, height: number): void {
    this.#size = { width, height }
    this.#open?.guide.resize(width, height)
  }

  scene(): LessonScene | MenuOverlay {
    return this.#open?.guide.scene() ?? this.#list.overlay
  }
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

  get overlay(): MenuOverlay {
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
      isLong: true,
      chosen: items.findIndex(({ key }) => key === String(this.#chosen + 1)),
      hint: "↑↓ or a number select · enter start · q quit",
    }
  }
}
