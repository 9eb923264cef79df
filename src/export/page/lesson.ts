/// <reference lib="dom" />
/** Runs a lesson in the browser. The tutor's text is shown in a panel, with a button for each key. */
import { type Lesson, type Notes, noNotes, type Played, shared, Tutor } from "#lessons"
import { withLoaded } from "#run"
import { PageStage } from "./display.ts"
import { element } from "./elements.ts"
import { panel, panelOf } from "./panel.ts"
import type { Reader } from "./viewer.ts"
import type { Taught } from "./embedded-run.ts"

interface Given {
  readonly lesson: Lesson
  readonly taught: Taught
  readonly load: readonly string[]
  readonly played: Played
}

/** The tutor is updated every `tickMillis`, and may then simulate ahead for `workMillis`. */
const every = 50
const work = 15

/** Maps the browser's key names to the tutor's. */
const names: Readonly<Record<string, string>> = { " ": "space", Enter: "enter" }

export class Learner {
  readonly #tutor: Tutor
  readonly #next: string | undefined
  readonly #drawn: Record<string, string> = {}

  constructor(reader: Reader, { lesson, taught, load, played }: Given) {
    this.#next = taught.next
    const share = (notes: Notes) => withLoaded(shared(taught.number, notes), load)
    const display = new PageStage(reader, lesson.invariant, share(noNotes))
    this.#tutor = new Tutor({ lesson, played, display, share, notes: noNotes, keep: () => {} })
    element("lesson").innerHTML = panel
    this.#listen()
    this.#draw()
    let last = performance.now()
    setInterval(() => {
      const now = performance.now()
      this.#tutor.frame(now - last)
      last = now
      while (performance.now() < now + work && this.#tutor.work());
      this.#draw()
    }, every)
  }

  #draw(): void {
    const { step, lines, hints, isOpen } = this.#tutor
    const isLast = step === "take away"
    const { activeElement } = document
    const key = activeElement instanceof HTMLElement ? activeElement.dataset.key : undefined
    const now = panelOf(step, lines, isLast && this.#next === undefined ? [] : hints)
    for (const [id, html] of Object.entries(now)) {
      if (this.#drawn[id] === html) continue
      this.#drawn[id] = html
      element(id).innerHTML = html
    }
    element("change").hidden = !isOpen && !isLast
    document.body.dataset.step = step
    // Redrawing may have removed the focused button. Focus its replacement, or else the panel.
    const lesson = element("lesson")
    if (key !== undefined && document.activeElement !== activeElement)
      (lesson.querySelector<HTMLElement>(`[data-key="${key}"]`) ?? lesson).focus()
  }

  /** Passes a key to the lesson, and returns whether it was handled. */
  #press(key: string): boolean {
    const next = this.#tutor.step === "take away" && key === "space" ? this.#next : undefined
    if (next !== undefined) location.href = next
    const isMeant = this.#tutor.press(key)
    this.#draw()
    return isMeant || next !== undefined
  }

  #listen(): void {
    element("lesson").addEventListener("click", ({ target }) => {
      const key = target instanceof Element ? target.closest<HTMLElement>("[data-key]")?.dataset.key : undefined
      if (key !== undefined) this.#press(key)
    })
    // Listen in the capture phase, so that the lesson receives a key before the viewer does.
    addEventListener(
      "keydown",
      (event) => {
        const { target, key } = event
        const name = names[key] ?? key
        const isOwn = target instanceof HTMLElement && target.matches("select,button,summary,a,input:not([type=range])")
        const isTyped = target instanceof HTMLElement && target.matches("select,input[type=text]")
        if (event.ctrlKey || event.metaKey || event.altKey || isTyped || (isOwn && name !== key)) return
        if (!this.#press(name)) return
        event.preventDefault()
        event.stopImmediatePropagation()
      },
      { capture: true },
    )
  }
}
