/** The lesson menu, with the progress, score and time spent for each lesson. */
import { type Lesson, type Notes, type Played, sayNotes, saySpent } from "#lessons"
import type { MenuItem, Overlay } from "../scene.ts"

export interface ListOptions {
  readonly lessons: readonly Lesson[]
  readonly played: Played
  readonly notesOf: (lesson: Lesson) => Notes
}

export class LessonList {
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
    const { lessons, played, notesOf } = this.#options
    const items = lessons.map((lesson, nth): MenuItem => {
      const notes = notesOf(lesson)
      return {
        key: String(nth + 1),
        label: lesson.title,
        words: sayNotes(played, lesson, notes),
        note: saySpent(notes),
      }
    })
    return {
      _tag: "menu",
      title: "lessons",
      items,
      chosen: this.#chosen,
      hint: "↑↓ or a number select · enter start · q quit",
    }
  }
}
