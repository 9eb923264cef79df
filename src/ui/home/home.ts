/** The model of the home screen. Its levels are the sections, the rows of one section or of a filter, and the designs of a test. */
import {
  formatLessonProgress,
  formatTimeSpent,
  hint,
  type KeyHint,
  type Lesson,
  type LessonProgress,
  type LessonRunner,
} from "#lessons"
import { clamp } from "#simulator/util"
import { folderOf } from "#systems"
import { Filter, search } from "../controls/menus/text-filter.ts"
import type { Destination } from "../navigation.ts"
import { type Contents, courseKey, type HomeRow, type LinkRow, type Section, sectionsOf } from "./sections.ts"

export interface HomeOptions extends Contents {
  readonly runner: LessonRunner
  readonly notesOf: (lesson: Lesson) => LessonProgress
}

export interface HomeScene {
  readonly groups: readonly (readonly Section[])[]
  /** The selected section. There is none while a filter shows the rows of all sections. */
  readonly section: Section | undefined
  /** The title and the rows of the list on the right. */
  readonly title: string
  readonly rows: readonly (HomeRow & { readonly progress: "finished" | "started" | undefined })[]
  /** The index of the selected row. It is undefined while the cursor is on the sections. */
  readonly chosen: number | undefined
  /** The description of the selection. */
  readonly description: string
  readonly lessons: { readonly finished: number; readonly all: number }
  readonly hints: readonly KeyHint[]
}

/** A list with a cursor, which keeps its place while the list is hidden. */
class List<Item> {
  readonly items: readonly Item[]
  index = 0

  constructor(items: readonly Item[]) {
    this.items = items
  }

  get chosen(): Item | undefined {
    return this.items[this.index]
  }

  /** A single step wraps around, so that the last item is one key from the first. */
  move(step: number): void {
    const { length } = this.items
    if (length === 0) return
    this.index = Math.abs(step) === 1 ? (this.index + step + length) % length : clamp(this.index + step, 0, length - 1)
  }
}

const steps: Readonly<Record<string, number>> = {
  ...{ up: -1, down: 1, k: -1, j: 1 },
  ...{ pageup: -10, pagedown: 10, home: -Infinity, end: Infinity },
}

/** Whether a row opens a destination, apart from its seed, design and faults. */
const leadsTo = (row: HomeRow, to: Destination): boolean => {
  if (to._tag === "talk") return row.kind === "talk"
  if (to._tag === "lesson") return lessonOf(row) === to.lesson
  if (to._tag === "search") return row.kind === "test" && row.name === `${to.search.scenario.system.name}/storm`
  if (to.session.isQuiet === true) return row.kind === "play" && row.name === to.scenario.system.name
  return row.kind !== "test" && row.name === to.scenario.name
}

const lessonOf = (row: HomeRow): Lesson | undefined =>
  "destination" in row && row.destination._tag === "lesson" ? row.destination.lesson : undefined

export class Home {
  readonly #options: HomeOptions
  readonly #open: (destination: Destination) => void
  readonly #groups: HomeScene["groups"]
  readonly #sections: List<Section>
  /** The rows of all sections. A lesson is in 2 sections, but here only once. */
  readonly #allRows: readonly HomeRow[]
  readonly #lists = new WeakMap<readonly HomeRow[], List<HomeRow>>()
  /** The open lists, outermost first. Without any, the cursor is on the sections. */
  #path: List<HomeRow>[] = []
  /** While it is open, the first list has its matches. `before` is the path to return to. */
  #filter: { readonly field: Filter; readonly before: List<HomeRow>[] } | undefined
  /** The screen that the user has left last. */
  resumable: { readonly name: string; readonly resume: () => void } | undefined
  hasQuit = false

  constructor(options: HomeOptions, open: (destination: Destination) => void) {
    this.#options = options
    this.#open = open
    this.#groups = sectionsOf(options)
    this.#sections = new List(this.#groups.flat())
    this.#allRows = this.#sections.items.flatMap(({ key, rows }) => (key === courseKey ? [] : rows))
  }

  get #section(): Section {
    const { chosen } = this.#sections
    if (chosen === undefined) throw new Error("A section is always selected.")
    return chosen
  }

  #listOf(rows: readonly HomeRow[]): List<HomeRow> {
    const list = this.#lists.get(rows) ?? new List(rows)
    this.#lists.set(rows, list)
    return list
  }

  /** Whether the designs of a test are listed, in place of the rows of a section. */
  get showsDesigns(): boolean {
    return this.#path.length > 1
  }

  // The cursor

  /** Moves the cursor into the section with a key, if there is one. Without `row`, it goes to where it was in that section. */
  enter(key: string, row?: number): void {
    const index = this.#sections.items.findIndex((section) => section.key === key)
    if (index < 0) return
    this.#sections.index = index
    const list = this.#listOf(this.#section.rows)
    list.index = row ?? list.index
    this.#path = [list]
    this.#filter = undefined
  }

  /** Moves the cursor to the row of a destination, within the selected section if that has one. */
  select(destination: Destination): void {
    const isRow = (row: HomeRow) => leadsTo(row, destination)
    const section = [this.#section, ...this.#sections.items].find(({ rows }) => rows.some(isRow))
    if (section !== undefined) this.enter(section.key, section.rows.findIndex(isRow))
  }

  selectUnfinishedLesson(): void {
    const { lessons, notesOf } = this.#options
    const unfinished = lessons.findIndex((lesson) => !notesOf(lesson).isOver)
    this.enter(courseKey, Math.max(0, unfinished))
  }

  /** The next lesson of the course, or the next scenario to watch. A recorded run has no successor. */
  rowAfter(destination: Destination): Pick<LinkRow, "label" | "destination"> | undefined {
    if (destination._tag === "lesson") {
      const { lessons } = this.#options
      const lesson = lessons[lessons.indexOf(destination.lesson) + 1]
      return lesson && { label: lesson.title, destination: { _tag: "lesson", lesson } }
    }
    if (destination._tag !== "run" || destination.session.input !== undefined) return undefined
    // A user's scenario leads only to another of theirs.
    const isLoaded = ({ name }: { readonly name: string }) => folderOf(name) === undefined
    const watched = this.#allRows.filter(
      (row): row is LinkRow => row.kind === "watch" && isLoaded(row) === isLoaded(destination.scenario),
    )
    const index = watched.findIndex((row) => leadsTo(row, destination))
    // A storm has no end, at which it could offer its own successor.
    return index < 0 ? undefined : watched.slice(index + 1).find(({ name }) => !name.endsWith("/storm"))
  }

  /** A click selects a row of the list on the right, and a second click opens it. */
  click(row: number): void {
    const list = this.#path.at(-1)
    if (list === undefined) this.enter(this.#section.key, row)
    else if (list.index === row) this.#goDown()
    else list.index = row
  }

  // Keys

  /** The filter's field, while it has the keyboard. */
  get #field(): Filter | undefined {
    return this.#path.length === 1 ? this.#filter?.field : undefined
  }

  press(key: string): void {
    const [field, step] = [this.#field, steps[key]]
    const isText = [...key].length === 1 || key === "space" || key === "backspace"
    if (field !== undefined && isText) this.#type(field, key)
    else if (step !== undefined) (this.#path.at(-1) ?? this.#sections).move(step)
    else if (key === "enter" || key === "space") this.#goDown()
    else if (this.#path.length === 0 && (key === "right" || key === "tab")) this.#goDown()
    else if (key === "escape" || key === "left" || key === "tab") this.#goUp()
    else if (key === "/") this.#openFilter()
    else if (key === "b") this.resumable?.resume()
    else if (key === "q") this.hasQuit = true
    else this.enter(key)
  }

  paste(keys: readonly string[]): void {
    const field = this.#field
    if (field !== undefined) for (const key of keys) this.#type(field, key)
  }

  #goDown(): void {
    const row = this.#path.at(-1)?.chosen
    if (this.#path.length === 0) this.enter(this.#section.key)
    if (row === undefined) return
    if ("designs" in row) this.#path.push(this.#listOf(row.designs))
    else this.#open(row.destination)
  }

  #goUp(): void {
    this.#path.pop()
    if (this.#filter === undefined || this.#path.length > 0) return
    this.#path = this.#filter.before
    this.#filter = undefined
  }

  #openFilter(): void {
    this.#filter = { field: new Filter(), before: this.#filter?.before ?? this.#path }
    this.#path = [new List(this.#allRows)]
  }

  #type(field: Filter, key: string): void {
    field.type(key)
    this.#path = [new List(search(this.#allRows, field.filter))]
  }

  // The scene

  #progressOf(row: HomeRow): HomeScene["rows"][number]["progress"] {
    const lesson = lessonOf(row)
    const notes = lesson && this.#options.notesOf(lesson)
    if (notes?.isOver === true) return "finished"
    return notes?.next === undefined ? undefined : "started"
  }

  get #title(): string {
    const [test, field] = [this.#path.at(-2)?.chosen, this.#field]
    if (test !== undefined) return `Choose a design for ${test.name}`
    return field === undefined ? this.#section.title : `Find: ${field.filter}█`
  }

  get #description(): string {
    if (this.#path.length === 0) return this.#section.description
    const row = this.#path.at(-1)?.chosen
    if (row === undefined) return "No lesson, scenario or system has these words."
    const lesson = lessonOf(row)
    if (lesson === undefined || this.#progressOf(row) === undefined) return row.description
    const { runner, notesOf } = this.#options
    const progress = [formatLessonProgress(runner, lesson, notesOf(lesson)), formatTimeSpent(notesOf(lesson))]
    return `Your progress: ${progress.filter((part) => part !== "").join(", ")}. ${row.description}`
  }

  get #hints(): readonly KeyHint[] {
    const always = [hint("↑↓", "select"), hint("enter", this.showsDesigns ? "search" : "open")]
    if (this.#field !== undefined) return [...always, hint("esc", "cancel")]
    return [
      ...always,
      hint("/", "find"),
      ...(this.resumable === undefined ? [] : [hint("b", `back to the ${this.resumable.name}`)]),
      ...(this.#path.length === 0 ? [] : [hint("esc", this.#path.length === 1 ? "systems" : "back")]),
      hint("q", "quit"),
    ]
  }

  scene(): HomeScene {
    const { lessons, notesOf } = this.#options
    const list = this.#path.at(-1)
    return {
      groups: this.#groups,
      section: this.#filter === undefined ? this.#section : undefined,
      title: this.#title,
      rows: (list?.items ?? this.#section.rows).map((row) => ({ ...row, progress: this.#progressOf(row) })),
      chosen: list?.index,
      description: this.#description,
      lessons: { finished: lessons.filter((lesson) => notesOf(lesson).isOver).length, all: lessons.length },
      hints: this.#hints,
    }
  }
}
