/// <reference lib="dom" />
/** Runs a lesson in the browser. The tutor's text is shown in a panel, with a button for each key. */
import { capitalize } from "effect/String"
import {
  allowsFault,
  formatStepName,
  invariantsOf,
  type KeyHint,
  type Lesson,
  type LessonProgress,
  type LessonRunner,
  type LessonStep,
  legSeconds,
  noProgress,
  type Passage,
  type RunDisplay,
  type RunnableInput,
  submissionCommand,
  Tutor,
  type TutorLine,
  watchSeconds,
  whyForbidden,
  whyTooLate,
} from "#lessons"
import { withLoadFlags } from "#simulator/run"
import { leadMicros } from "#ui/film"
import { escapeXml } from "../svg/xml.ts"
import { element, elementOf, onButton, render } from "./dom.ts"
import type { EmbeddedLesson } from "./embedded-run.ts"
import { renderRule } from "./layout.ts"
import { tools } from "./menus.ts"
import { shortestFault, type Viewer } from "./viewer.ts"

interface LessonOptions {
  readonly lesson: Lesson
  readonly taught: EmbeddedLesson
  readonly load: readonly string[]
  readonly runner: LessonRunner
}

/** The tutor is updated every `tickMillis`, and may then simulate ahead for `workMillis`. */
const tickMillis = 50
const workMillis = 15

/** Maps the browser's key names to the tutor's. */
const names: Readonly<Record<string, string>> = { " ": "space", Enter: "enter" }

export class LessonPanel {
  readonly #tutor: Tutor
  readonly #viewer: Viewer
  readonly #options: LessonOptions

  constructor(viewer: Viewer, options: LessonOptions) {
    const { lesson, load, runner } = options
    this.#viewer = viewer
    this.#options = options
    const share = (notes: LessonProgress) => withLoadFlags(submissionCommand(lesson, notes), load)
    const display = new PageDisplay(viewer, invariantsOf(lesson.rule), share(noProgress))
    this.#tutor = new Tutor({
      lesson,
      runner,
      display,
      share,
      search: { _tag: "command", load },
      notes: noProgress,
      keep: () => {},
    })
    element("lesson").innerHTML = panel
    this.#listen()
    this.#draw()
    let last = performance.now()
    setInterval(() => {
      const now = performance.now()
      this.#tutor.frame(now - last)
      last = now
      while (performance.now() < now + workMillis && this.#tutor.work());
      this.#draw()
    }, tickMillis)
  }

  #draw(): void {
    const { step, headline, lines, hints, isOpen, isTextOnly } = this.#tutor
    const isLast = step === "summary"
    const { activeElement } = document
    const key = activeElement instanceof HTMLElement ? activeElement.dataset.key : undefined
    const {
      lesson: { file },
      taught: { next, code },
    } = this.#options
    const linkOf = (text: string) => (text === file ? code : undefined)
    const now = panelOf(step, lines, isLast && next === undefined ? [] : hints, linkOf)
    for (const [id, html] of Object.entries(now)) render(id, html)
    render("rule", headline === undefined ? "" : renderRule(headline))
    document.body.classList.toggle("text-only", isTextOnly)
    this.#viewer.allows = { faults: isOpen || isLast, designs: isLast }
    this.#follow(step)
    // Redrawing may have removed the focused button. Focus its replacement, or else the panel.
    const lesson = element("lesson")
    if (key !== undefined && document.activeElement !== activeElement)
      (lesson.querySelector<HTMLElement>(`[data-key="${key}"]`) ?? lesson).focus()
  }

  /** Resets the controls at each step, and ends the lesson with the whole card. */
  #follow(step: LessonStep): void {
    const { lesson, runner } = this.#options
    if (step === document.body.dataset.step) return
    document.body.dataset.step = step
    const tool = tools.find(({ kind }) => allowsFault(lesson.challenge, kind)) ?? tools[0]
    elementOf(HTMLSelectElement, "tool").value = tool.kind
    // The summary is no challenge, so it allows every fault.
    this.#viewer.whyForbidden = (fault) =>
      step === "summary" ? undefined : (whyForbidden(lesson.challenge, fault.kind) ?? whyTooLate(lesson, fault))
    if (step !== "summary") return
    const explain = () => runner.summaryInSteps(lesson)
    this.#viewer.show(
      { ...runner.input(lesson, {}), from: 0, about: invariantsOf(lesson.rule), explain },
      Infinity,
      false,
    )
  }

  /** Passes a key to the lesson, and returns whether it was handled. */
  #press(key: string): boolean {
    const next = this.#tutor.step === "summary" && key === "space" ? this.#options.taught.next : undefined
    if (next !== undefined) location.href = next
    const isHandled = this.#tutor.press(key)
    this.#draw()
    return isHandled || next !== undefined
  }

  #listen(): void {
    onButton("lesson", ({ key = "" }) => void this.#press(key))
    // Listen in the capture phase, so that the lesson receives a key before the viewer does.
    addEventListener(
      "keydown",
      (event) => {
        const { target, key } = event
        const name = names[key] ?? key
        const isOwn = target instanceof Element && target.matches("select,button,summary,a,[data-node]")
        const isInMenu = target instanceof HTMLElement && target.closest("dialog[open],#written") !== null
        if (event.ctrlKey || event.metaKey || event.altKey || isInMenu || (isOwn && name !== key)) return
        if (!this.#press(name)) return
        event.preventDefault()
        event.stopImmediatePropagation()
      },
      { capture: true },
    )
  }
}

/** Adapts the viewer to the display interface that the tutor drives. */
class PageDisplay implements RunDisplay {
  readonly #viewer: Viewer
  readonly #about: readonly string[]
  readonly #line: string

  /** `about` names the lesson's invariant. `line` is the terminal command that the page shows while a run is paused. */
  constructor(viewer: Viewer, about: readonly string[], line: string) {
    this.#viewer = viewer
    this.#about = about
    this.#line = line
  }

  show(playable: RunnableInput, at: number, plays = false, pauses?: readonly number[]): void {
    const from = pauses === undefined ? Math.max(0, at - leadMicros) : at
    const stops = pauses?.map((pause) => ({ at: pause, text: "", seconds: legSeconds }))
    const held = pauses !== undefined ? {} : { until: [{ at, text: "" }], line: this.#line }
    const shown = { ...playable, from, about: this.#about, pauses: stops, ...held }
    this.#viewer.show(shown, from, plays || pauses === undefined)
  }

  play(playable: RunnableInput, passage: Passage): void {
    const { from, stops, rule } = passage
    const until = stops.map((at) => ({ at, text: "", seconds: watchSeconds / stops.length }))
    const plays = !stops.includes(from)
    const start = plays ? from : Math.max(0, from - leadMicros)
    this.#viewer.show({ ...playable, from: start, about: invariantsOf(rule), until, passage }, from, plays)
  }

  turn(isPlaying: boolean): void {
    this.#viewer.setPlaying(isPlaying)
  }

  get isOver(): boolean {
    return this.#viewer.displayed.isOver
  }

  get head(): number {
    return this.#viewer.displayed.at
  }

  get isPlaying(): boolean {
    return this.#viewer.displayed.isPlaying
  }

  /** The faults as of the displayed time. Future faults and future end times are hidden, although the page knows them. */
  get faults() {
    const { faults, at: now } = this.#viewer.displayed
    return faults.flatMap(({ for: lasting, ...fault }) => {
      if (fault.at > now) return []
      return lasting === undefined || fault.at + lasting > now + shortestFault ? fault : { ...fault, for: lasting }
    })
  }

  faultHelp() {
    return {
      text: "Choose a fault below the cluster. A click on a node starts it, and another click ends it.",
      hints: [],
    }
  }
}

const button = (key: string, text: string, isChosen = false): string =>
  `<button data-key="${key}" aria-keyshortcuts="${key}"${isChosen ? ' aria-pressed="true"' : ""}><kbd aria-hidden="true">${key}</kbd>${escapeXml(text)}</button>`

const isKey = (lead: string): boolean => /^[a-z]$/.test(lead)

const paragraph = ({ lead, text, look = "plain" }: TutorLine, href: string | undefined): string =>
  `<p class="${look}">${lead === undefined ? "" : `<b${/^[\w ]+$/.test(lead) ? ' class="dim"' : ""}>${escapeXml(lead)}</b> `}${href === undefined ? escapeXml(text) : `<a href="${escapeXml(href)}">${escapeXml(text)}</a>`}</p>`

/** The panel's containers. They are never replaced, because a screen reader only announces changes to an existing live region. */
const panel = `<h2 id="step"></h2><div id="text" role="status"></div><div id="options" class="bar"></div><div id="keys" class="bar"></div>`

/** The HTML of each container, by id. A line that starts with a letter becomes an answer button, and `linkOf` may give a text a URL. */
const panelOf = (
  step: LessonStep,
  lines: readonly TutorLine[],
  hints: readonly KeyHint[],
  linkOf: (text: string) => string | undefined,
) => {
  const options = lines.filter(({ lead = "" }) => isKey(lead))
  const keys = hints.filter(({ keys }) => /^(\w|\?|space|enter)$/.test(keys))
  return {
    step: formatStepName(step),
    text: lines
      .filter((line) => line.text !== "" && !options.includes(line))
      .map((line) => paragraph(line, linkOf(line.text)))
      .join(""),
    options: options.map(({ lead = "", text, look }) => button(lead, text, look === "ok")).join(""),
    keys: keys.map(({ keys, label }) => button(keys, capitalize(label))).join(""),
  }
}
