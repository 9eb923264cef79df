/// <reference lib="dom" />
/**
 * The interactive part of an exported page. It plays the embedded run and ends it with its card. The user can inject faults and
 * change the design, and the page then simulates and explains the new run.
 */
import * as Result from "effect/Result"
import { cardInSteps, viewsInSteps } from "#report"
import { applyDesign, type Card, type Input, type Scenario, type View, withFaults } from "#run"
import { Film } from "#ui/film"
import { isTimed } from "#ui/views"
import { formatDesign, formatReplay, formatSeconds, formatVerdict, verdictClass } from "../summary.ts"
import { escapeXml } from "../svg/cells.ts"
import { headlineOf, renderCard } from "../views/card.ts"
import { element, elementOf, inBackground, onButton, render } from "./dom.ts"
import { compactInput, type EmbeddedRun, toScriptJson } from "./embedded-run.ts"
import { type Pane, renderHeadline } from "./layout.ts"
import { renderDesigns, renderFaults, spellFault } from "./menus.ts"
import { Pictures } from "./pictures.ts"
import { Player, type Position } from "./player.ts"

/** Playback starts this many microseconds before the time of interest, to show what led to it. */
export const leadInMicros = 250_000

/** How long the last frame stays before the card replaces it, in milliseconds. */
const lastFrameMillis = 1200

const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches

const dialog = (id: "fault-menu" | "design-menu") => elementOf(HTMLDialogElement, id)

/** The run to play, before any changes by the user. */
export interface ViewedRun extends Pick<EmbeddedRun, "about" | "from"> {
  readonly scenario: Scenario
  readonly input: Input
  /** Playback stops at this time, in microseconds, until it is resumed. */
  readonly until?: number | undefined
  /** Whether the outcome stays hidden until playback reaches it. The card then leaves out the fix, which a lesson asks for later. */
  readonly isSecret?: boolean
  /** The terminal command to show. The default is the run's replay command. */
  readonly line?: string | undefined
  /** Computes the card to show while the run is unchanged. The default is the card of the run itself. */
  readonly explain?: () => Iterator<void, Card | undefined>
}

/** A run with the user's changes. Its views and its card are computed in the background. */
interface Current {
  readonly input: Input
  readonly film: Film
  views: { readonly all: readonly View[]; readonly timed: readonly View[] }
  /** The card as HTML. It is undefined until it is computed, and empty if the run has none. */
  card?: string
  headline?: string
  command?: string
  isExplained?: true
}

const withoutFix = ({ fix: _, problem, ...rest }: Card): Card => {
  const tried = problem.lines.findIndex(({ label }) => label === "Tried")
  return { ...rest, problem: { ...problem, lines: problem.lines.slice(0, tried < 0 ? undefined : tried) } }
}

export class Viewer {
  readonly #load: EmbeddedRun["load"]
  readonly #player = new Player(() => this.#draw())
  readonly #pictures = new Pictures()
  /** What the file itself shows about its run. A lesson has none, because it keeps its headline and shows many runs. */
  readonly #original: Pick<Current, "card" | "headline" | "isExplained"> | undefined
  #shown: ViewedRun
  #current: Current
  #faults = ""
  #design: Readonly<Record<string, string>> = {}
  /** The id of the node that faults are injected into. Empty means the leader. */
  #target = ""
  #awaitsCard = false
  #resumesAfterMenu = false
  /** What the user may do, and whether the card opens by itself at the end of a run. A lesson changes these with each step. */
  allows = { faults: true, designs: true, opensCard: true }

  constructor(shown: ViewedRun, load: EmbeddedRun["load"]) {
    const [card, headline] = [element("card").innerHTML, element("headline").innerHTML]
    this.#original = document.getElementById("lesson") === null ? { card, headline, isExplained: true } : undefined
    this.#load = load
    this.#shown = shown
    this.#current = this.#simulate(shown.from)
    document.body.classList.add("alive")
    this.#listen()
    if (card === "") this.#play(shown.from)
  }

  /** Plays another run from its start, or from `at`. */
  show(shown: ViewedRun, at: Position = shown.from): void {
    this.#shown = shown
    this.#faults = ""
    this.#design = {}
    this.#rerun(at)
  }

  /** Resumes playback past its stop time, or stops it at the current time. */
  setPlaying(isPlaying: boolean): void {
    if (isPlaying && this.#shown.until === undefined) return
    const { frame, isChanging } = this.#player
    const at = isChanging ? (this.#shown.until ?? this.#shown.from) : frame.at
    this.#shown = { ...this.#shown, until: isPlaying ? undefined : at }
    this.#play(at)
  }

  replay(): void {
    this.#play(this.#shown.from)
  }

  skipToEnd(): void {
    this.#play("end")
  }

  /** The displayed state: the run's faults, the violation if playback has reached it, the time, and whether playback is over. */
  get displayed() {
    const { input, film } = this.#current
    const isOver = this.#player.isAtEnd && this.#shown.until === undefined
    const { frame, isPlaying } = this.#player
    return { faults: input.faults, broken: isOver ? film.violation : undefined, at: frame.at, isOver, isPlaying }
  }

  get #isChanged(): boolean {
    return this.#faults !== "" || Object.keys(this.#design).length > 0
  }

  /** Whether the outcome is still hidden. */
  get #isSecret(): boolean {
    const { isSecret = false, until } = this.#shown
    return until !== undefined || (isSecret && !this.displayed.isOver)
  }

  // Running

  /** Starts to simulate the run with the user's changes. */
  #simulate(at: Position): Current {
    const { scenario, input: first, from, about, until } = this.#shown
    const applied = applyDesign(scenario, first, this.#design)
    const designed = applied._tag === "ok" ? applied.input : first
    const input =
      this.#faults === "" ? designed : Result.getOrElse(withFaults(scenario, designed, this.#faults), () => designed)
    const start = at === "end" ? from : Math.min(from, at)
    const film = new Film(scenario, input, { from: start, about })
    const current: Current = { input, film, views: { all: [], timed: [] }, ...(!this.#isChanged && this.#original) }
    this.#player.load({ film, at, until })
    inBackground(
      viewsInSteps(scenario, input),
      () => this.#current === current,
      (known) => {
        const all = known?.views ?? []
        current.views = { all, timed: all.filter(isTimed) }
        this.#draw()
      },
    )
    return current
  }

  #rerun(at: Position): void {
    this.#resumesAfterMenu = false
    for (const menu of document.querySelectorAll("dialog")) menu.close()
    this.#current = this.#simulate(at)
    this.#play(at)
  }

  /** Plays from a position. If the user prefers reduced motion, it jumps to the outcome. */
  #play(at: Position): void {
    const { until } = this.#shown
    const isStill = prefersReducedMotion() || at === "end"
    this.#player.load({ film: this.#current.film, at: isStill ? (until ?? "end") : at, until })
    this.#setPlaying(!isStill)
    this.#awaitsCard = true
  }

  #setPlaying(isPlaying: boolean): void {
    if (this.#pictures.pane === "card") this.#pictures.pane = "cluster"
    this.#awaitsCard = isPlaying
    this.#player.setPlaying(isPlaying)
  }

  /** Starts to compute the card, once the run has ended. */
  #explain(current: Current): void {
    const { result, violation } = current.film
    if (result === undefined || current.isExplained) return
    current.isExplained = true
    const { scenario, isSecret = false, explain } = this.#shown
    const done = (card: Card | undefined) => {
      const title = formatVerdict(current.film) ?? ""
      const lead = `The run uses ${formatDesign(scenario, current.input)}.`
      current.card = card === undefined ? "" : renderCard(isSecret ? withoutFix(card) : card)
      current.headline = renderHeadline(card ? headlineOf(card) : { title, subtitle: "", lead, answer: "" })
      this.#draw()
    }
    const isWanted = () => this.#current === current
    if (explain !== undefined && !this.#isChanged) inBackground(explain(), isWanted, done)
    else if (violation === undefined && scenario.expects !== "holds") done(undefined)
    else inBackground(cardInSteps(result, violation && { invariant: violation.name }), isWanted, done)
  }

  // Rendering

  #draw(): void {
    const { film, frame, progress, isChanging } = this.#player
    const current = this.#current
    if (progress !== undefined) render("time", `${Math.round(100 * progress)} %`)
    if (film === undefined || isChanging) return
    this.#explain(current)
    const { isOver } = this.displayed
    const isSecret = this.#isSecret
    const hasCard = !isSecret && (current.card ?? "") !== ""
    // A view without a time axis shows the end of the run, so it would give the outcome away.
    const views = isSecret ? current.views.timed : current.views.all
    if (current.card !== undefined) render("card", hasCard ? current.card : "")
    if (this.#original !== undefined && current.headline !== undefined) render("headline", current.headline)
    this.#pictures.drawButtons({ cluster: true, views: views.length > 0, card: hasCard })
    this.#drawControls(film)
    this.#drawVerdict(film)
    this.#pictures.drawViews(views, isOver ? current.input.until : frame.at)
    this.#pictures.drawCluster(film, frame.at, dialog("fault-menu").open ? this.#target : undefined)
    if (this.#awaitsCard && isOver && hasCard && this.allows.opensCard) this.#openCardSoon()
  }

  #openCardSoon(): void {
    const current = this.#current
    this.#awaitsCard = false
    setTimeout(
      () => {
        const isUntouched = this.#current === current && this.displayed.isOver
        if (isUntouched && document.querySelector("dialog[open]") === null) this.#selectPane("card")
      },
      prefersReducedMotion() ? 0 : lastFrameMillis,
    )
  }

  #selectPane(pane: Pane): void {
    this.#pictures.pane = pane
    this.#awaitsCard &&= pane !== "card"
    if (pane === "card") this.#player.setPlaying(false)
    else this.#draw()
  }

  #drawControls(film: Film): void {
    const { index, last, frame, isPlaying, isAtEnd } = this.#player
    const slider = elementOf(HTMLInputElement, "at")
    slider.max = String(last)
    slider.value = String(index)
    const slowed = isPlaying ? Math.round(1_000_000 / frame.rate) : 1
    render("time", `${formatSeconds(frame.at)}${slowed > 1 ? `<span> · ${slowed}× slower</span>` : ""}`)
    if (!isPlaying) slider.ariaValueText = formatSeconds(frame.at)
    render("play", isPlaying ? "❚❚ Pause" : isAtEnd ? "↺ Replay" : "▶ Play")
    const faults = film.faultIndexes.filter((at) => at < (this.#isSecret ? index : last))
    render("marks", faults.map((at) => `<i style="left:${((100 * at) / last).toFixed(1)}%"></i>`).join(""))
    element("undo").hidden = !this.#isChanged
    element("open-faults").hidden = !this.allows.faults
    for (const id of ["open-designs", "save"]) element(id).hidden = !this.allows.designs
  }

  #drawVerdict(film: Film): void {
    const { isOver } = this.displayed
    const hint = this.allows.faults ? "Tap a node to inject a fault." : ""
    render("verdict", escapeXml((isOver && formatVerdict(film)) || hint) || "&nbsp;")
    element("verdict").className = isOver ? verdictClass(film) : "dim"
    for (const each of document.querySelectorAll<HTMLElement>(".sent")) each.hidden = this.#isChanged
    const { result } = film
    if (result === undefined) return
    this.#current.command ??= formatReplay(result, this.#load)
    element("replay").dataset.digest = result.digest
    render("replay", escapeXml((this.#isChanged ? undefined : this.#shown.line) ?? this.#current.command))
  }

  // Changing the run

  /** The node that faults are injected into: the chosen one, or else the leader, or else the first server that is up. */
  get #targetNode(): string | undefined {
    const { cast, leader } = this.#current.film.viewAt(this.#player.frame.at)
    return (cast.find(({ id }) => id === this.#target) ?? cast[leader])?.id
  }

  /** The time at which a fault is injected, in microseconds. */
  get #faultTime(): number {
    return 1000 * Math.ceil(this.#player.frame.at / 1000)
  }

  /** Pauses the run, and offers the faults of a node. */
  #openFaults(node = this.#targetNode): void {
    if (!this.allows.faults || node === undefined || this.#player.isChanging) return
    const { film, input } = this.#current
    const menu = dialog("fault-menu")
    // A fault after the violation would change nothing.
    if (this.displayed.broken !== undefined) this.#player.seek(0)
    this.#target = node
    const options = film.cast.map(({ id }) => `<option${id === node ? " selected" : ""}>${escapeXml(id)}</option>`)
    if (!menu.open) {
      this.#resumesAfterMenu = this.#player.isPlaying
      element("target").innerHTML = options.join("")
      element("wrong").textContent = ""
      elementOf(HTMLInputElement, "faults").value = this.#faults
    }
    render("fault-time", `at ${formatSeconds(this.#faultTime)}`)
    render("fault-choices", renderFaults(this.#shown.scenario, input, node))
    if (!menu.open) menu.showModal()
    this.#setPlaying(false)
  }

  #inject(kind: string): void {
    const [node, at] = [this.#targetNode, this.#faultTime]
    if (!this.allows.faults || node === undefined) return
    this.#setFaults([this.#faults, spellFault(kind, node, at)].filter((each) => each !== "").join(), at)
  }

  /** Replaces the user's faults and plays from `at` or from before the first of them, or shows why they are invalid. */
  #setFaults(faults: string, at?: number): void {
    const { scenario, input, from } = this.#shown
    const changed = faults === "" ? Result.succeed(input) : withFaults(scenario, input, faults)
    element("wrong").textContent = Result.isFailure(changed) ? changed.failure : ""
    if (Result.isFailure(changed)) return
    this.#faults = faults
    const added = changed.success.faults.slice(input.faults.length).map((fault) => fault.at)
    this.#rerun(at ?? (added.length === 0 ? from : Math.max(0, Math.min(...added) - leadInMicros)))
  }

  #openDesigns(): void {
    render("designs", renderDesigns(this.#shown.scenario, this.#shown.input, this.#current.input))
    dialog("design-menu").showModal()
  }

  /** The HTML of this page with the user's changes. The copy includes the simulator, so it works alone. */
  saved(): string {
    const copy = document.documentElement.cloneNode(true) as HTMLElement
    const { scenario, from, about } = this.#shown
    const { input, card = "", headline } = this.#current
    const embedded: EmbeddedRun = { input: compactInput(scenario, input), from, about, load: this.#load }
    const contents = { "embedded-run": toScriptJson(embedded), card, views: "", ...(headline && { headline }) }
    for (const [id, html] of Object.entries(contents))
      for (const each of copy.querySelectorAll(`#${id}`)) each.innerHTML = html
    for (const each of copy.querySelectorAll("head script, .sent[hidden], #lesson, #site, #related")) each.remove()
    for (const name of ["class", "data-step"]) copy.querySelector("body")?.removeAttribute(name)
    copy.querySelector("#screen")?.setAttribute("data-pane", card === "" ? "cluster" : "card")
    return `<!doctype html>\n${copy.outerHTML}`
  }

  #save(): void {
    const link = document.createElement("a")
    link.href = URL.createObjectURL(new Blob([this.saved()], { type: "text/html" }))
    link.download = `${this.#shown.scenario.name.replaceAll("/", "-")}.html`
    link.click()
  }

  // Keys and buttons

  #seek(index: number): void {
    this.#setPlaying(false)
    this.#player.seek(index)
  }

  /** Goes to the next or the previous start or end of a fault. */
  #step(direction: 1 | -1): void {
    const { index, last } = this.#player
    const stops = [0, ...this.#current.film.faultIndexes, last].sort((a, b) => a - b)
    const stop = direction === 1 ? stops.find((each) => each > index) : stops.findLast((each) => each < index)
    if (stop !== undefined) this.#seek(stop)
  }

  readonly #shortcuts: Readonly<Record<string, () => void>> = {
    " ": () => this.#setPlaying(!this.#player.isPlaying),
    ArrowLeft: () => this.#step(-1),
    ArrowRight: () => this.#step(1),
    Home: () => this.#seek(0),
    End: () => this.#seek(Number.POSITIVE_INFINITY),
    r: () => this.replay(),
    x: () => this.#inject("crash"),
    c: () => this.#inject("isolate"),
  }

  #listen(): void {
    addEventListener("keydown", (event) => {
      const { target, key } = event
      const isOwn = target instanceof HTMLElement && target.matches("button,summary,a")
      if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog[open]") !== null) return
      const act = isOwn && key === " " ? undefined : this.#shortcuts[key]
      if (act === undefined) return
      event.preventDefault()
      act()
    })
    const clicks: Readonly<Record<string, (event: MouseEvent) => void>> = {
      play: () => this.#shortcuts[" "]?.(),
      undo: () => {
        this.show(this.#shown)
        element("play").focus()
      },
      save: () => this.#save(),
      "open-faults": () => this.#openFaults(),
      "open-designs": () => this.#openDesigns(),
      cluster: (event) => {
        const node = this.#pictures.nodeAt(this.#current.film, this.#player.frame.at, event)
        if (node !== undefined) this.#openFaults(node)
      },
    }
    for (const [id, act] of Object.entries(clicks)) element(id).addEventListener("click", act)
    onButton("panes", ({ pane }) => this.#selectPane(pane as Pane))
    onButton("fault-choices", ({ fault = "" }) => this.#inject(fault))
    onButton("designs", ({ choice = "", value = "" }) => {
      this.#design = { ...this.#design, [choice]: value }
      this.#rerun(this.#shown.from)
    })
    const [slider, target] = [elementOf(HTMLInputElement, "at"), elementOf(HTMLSelectElement, "target")]
    slider.addEventListener("input", () => this.#seek(Number(slider.value)))
    target.addEventListener("change", () => this.#openFaults(target.value))
    element("written").addEventListener("submit", (event) => {
      event.preventDefault()
      this.#setFaults(elementOf(HTMLInputElement, "faults").value.trim())
    })
    dialog("fault-menu").addEventListener("close", () =>
      this.#resumesAfterMenu ? this.#setPlaying(true) : this.#draw(),
    )
    // Drawing can change the layout, which an observer's callback must not do.
    const observer = new ResizeObserver(() => requestAnimationFrame(() => this.#draw()))
    for (const id of ["cluster", "views"]) observer.observe(element(id))
  }
}
