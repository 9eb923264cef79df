/** The pages that `tab` turns: which one is shown, the scenario's views, and the selection and the keys of the trace and the invariants. */

import { type CardView, callOf, type SequenceView } from "#simulator/run"
import { clamp } from "#simulator/util"
import { isTimed } from "../diagrams/growing.ts"
import { eventPage, requestPath } from "../pages/event.ts"
import { invariantPage } from "../pages/invariant.ts"
import type { PageName } from "../scene.ts"
import type { Session } from "../session/session.ts"
import type { Overlays } from "./menus/overlays.ts"
import type { Narrator } from "./playback/narrator.ts"
import type { Player } from "./playback/player.ts"
import type { TraceList, TracePanelState } from "./trace-list.ts"

/** Whether the views can be shown. */
type Progress = Pick<Player, "isPastScript" | "isPreparing" | "isOverdue">

/** Where a key shows its result. */
interface Screen {
  readonly overlays: Overlays
  notify(text: string): void
}

/** The number of rows by which Page Up and Page Down move. */
const pageRows = 10

export class Pager {
  /** The page that the user has chosen, and the index of the selected invariant. */
  page: PageName = "board"
  invariant = 0
  /** Whether one of the scenario's views may be shown. If any may not, the board stands in for them all. */
  admits: (view: CardView) => boolean = () => true
  readonly #session: Session
  readonly #narrator: Narrator
  readonly #progress: Progress
  readonly #tracePanel: TracePanelState
  /** The path of a request, which is shown in place of the trace until the next key. */
  #requestPath: SequenceView | undefined
  /** Whether the last key has turned from the board to views that are still being computed. */
  #isTurning = false

  constructor(session: Session, narrator: Narrator, progress: Progress, tracePanel: TracePanelState) {
    this.#session = session
    this.#narrator = narrator
    this.#progress = progress
    this.#tracePanel = tracePanel
    tracePanel.scroll = 0
  }

  /** The pages in the order of `tab`. The scenario's view comes first if the board cannot show its subject. */
  get #pages(): readonly [PageName, ...PageName[]] {
    const { scenario, view } = this.#session
    if (scenario.card === undefined) return ["board", "trace", "invariants"]
    const isViewFirst = scenario.opening?.showsView ?? view.board.isDefault
    return isViewFirst ? ["view", "board", "trace", "invariants"] : ["board", "view", "trace", "invariants"]
  }

  /** Whether the chosen page is a list with its own selection and keys. */
  get isList(): boolean {
    return this.page === "trace" || this.page === "invariants"
  }

  get showsRequest(): boolean {
    return this.#requestPath !== undefined
  }

  /** Whether a client's request has caused the selected event of the trace. */
  get selectsRequest(): boolean {
    const [selected] = this.rows(1)
    return selected !== undefined && callOf(this.#session.run.trace, selected.entry.index) >= 0
  }

  openFirst(): void {
    this.page = this.#pages[0]
  }

  turn(): void {
    const pages = this.#pages
    // The board stands in for a view that has nothing to show, so it would appear twice.
    const shown = this.shown
    do this.page = pages[pages.indexOf(this.page) + 1] ?? pages[0]
    while (this.shown === shown && !this.#progress.isPreparing)
    this.#isTurning = shown === "board" && this.page === "view" && this.#progress.isPreparing
  }

  /** Goes to the next page if the views that a turn has waited for have nothing to show. */
  completeTurn(): void {
    if (!this.#isTurning || this.#progress.isPreparing) return
    this.#isTurning = false
    if (this.shown === "board") this.turn()
  }

  /** Moves the selection of a list by a number of rows. */
  move(rows: number): void {
    if (this.page === "trace") this.#tracePanel.scroll = this.list().limitSkip(this.#session.index, this.scroll - rows)
    else this.invariant = clamp(this.invariant + rows, 0, this.#session.invariantStatuses.length - 1)
  }

  /** Handles the keys of the trace and the invariants. Returns whether the key was one of them. */
  press(key: string, screen: Screen): boolean {
    this.#isTurning = false
    if (this.showsRequest) {
      this.#requestPath = undefined
      return true
    }
    if (this.page === "trace") return this.#pressOnTrace(key, screen)
    if (this.page === "invariants") return this.#pressOnInvariants(key, screen)
    return false
  }

  /** Handles the keys that both lists have. */
  #pressOnList(key: string): boolean {
    if (key === "escape") this.openFirst()
    else if (key === "pageup") this.move(-pageRows)
    else if (key === "pagedown") this.move(pageRows)
    else return false
    return true
  }

  #pressOnInvariants(key: string, screen: Screen): boolean {
    const status = this.#session.invariantStatuses[this.invariant]
    if (key !== "enter" || status === undefined) return this.#pressOnList(key)
    screen.overlays.open(invariantPage(this.#session, status))
    return true
  }

  #pressOnTrace(key: string, screen: Screen): boolean {
    const [selected] = this.rows(1)
    if (key === "/") this.#tracePanel.typing = true
    else if (key === "escape" && this.#tracePanel.filter !== "") this.#tracePanel.filter = ""
    else if (key === "a") this.#tracePanel.toggleAll()
    else if (key === "enter" && selected !== undefined) this.#showEvent(selected.entry.index, screen)
    else if (key === "v" && selected !== undefined) this.#showRequestOf(selected.entry.index, screen)
    else return this.#pressOnList(key)
    return true
  }

  #showEvent(entry: number, screen: Screen): void {
    screen.overlays.open(eventPage(this.#session, this.list().describe, entry))
  }

  #showRequestOf(entry: number, screen: Screen): void {
    this.#requestPath = requestPath(this.#session, this.list().describe, entry)
    if (this.#requestPath === undefined) screen.notify("No client request caused this event.")
  }

  list(): TraceList {
    return this.#tracePanel.list(this.#session.describable, this.#session.index)
  }

  /** The number of rows by which the trace on the screen is scrolled back. */
  get scroll(): number {
    if (this.page !== "trace") return 0
    return this.list().limitSkip(this.#session.index, this.#tracePanel.scroll)
  }

  rows(maxRows: number) {
    const { index, violations } = this.#session
    return this.list().rows(index, maxRows, this.scroll, violations[0]?.chain)
  }

  /** The views that are true at the displayed time. One without a time axis shows the outcome, so it appears only then. */
  get views(): readonly CardView[] {
    if (this.#requestPath !== undefined) return [this.#requestPath]
    if (this.page !== "view" || this.#progress.isPastScript || this.#progress.isOverdue) return []
    const { views = [], decidedAt = 0 } = this.#narrator.views() ?? {}
    const current = this.#session.at >= decidedAt ? views : views.filter(isTimed)
    return current.every(this.admits) ? current : []
  }

  /** The page on the screen. It differs from the chosen one while a request is drawn, or if there is no view to show. */
  get shown(): PageName {
    if (this.views.length > 0) return "view"
    if (this.page !== "view") return this.page
    // The page stays empty during a short wait for its views, because the board would only flash.
    const isAwaited = this.#progress.isPreparing && !this.#progress.isOverdue
    return isAwaited ? "view" : "board"
  }
}
