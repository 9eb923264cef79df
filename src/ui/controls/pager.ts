/** The pages that `tab` turns: which one is shown, the scenario's views, and the selection and the keys of the trace and the invariants. */

import type { CardView, SequenceView } from "#simulator/run"
import { clamp } from "#simulator/util"
import { isTimed } from "../diagrams/growing.ts"
import { eventPage, requestPath } from "../pages/event.ts"
import { invariantPage } from "../pages/invariant.ts"
import type { PageName } from "../scene.ts"
import type { Session } from "../session/session.ts"
import type { Narrator } from "./narrator.ts"
import type { Overlays } from "./overlays.ts"
import type { Player } from "./player.ts"
import type { TraceList, TracePanelState } from "./trace-list.ts"

/** Whether the views can be shown. */
type Progress = Pick<Player, "isPastScript" | "isPreparing" | "isOverdue">

export class Pager {
  /** The page that the user has chosen, and the index of the selected invariant. */
  page: PageName = "board"
  invariant = 0
  readonly #session: Session
  readonly #narrator: Narrator
  readonly #progress: Progress
  readonly #tracePanel: TracePanelState
  /** The path of a request, which is shown in place of the trace until the next key. */
  #requestPath: SequenceView | undefined

  constructor(session: Session, narrator: Narrator, progress: Progress, tracePanel: TracePanelState) {
    this.#session = session
    this.#narrator = narrator
    this.#progress = progress
    this.#tracePanel = tracePanel
    tracePanel.scroll = 0
  }

  /** The pages in the order of `tab`. The scenario's view comes first if the board cannot show its subject. */
  get #pages(): readonly PageName[] {
    const { scenario, view } = this.#session
    if (scenario.card === undefined) return ["board", "trace", "invariants"]
    const isViewFirst = scenario.opening?.showsView ?? view.board.isDefault
    return [isViewFirst ? "view" : "board", isViewFirst ? "board" : "view", "trace", "invariants"]
  }

  /** Whether the chosen page is a list with its own selection and keys. */
  get isList(): boolean {
    return this.page === "trace" || this.page === "invariants"
  }

  get showsRequest(): boolean {
    return this.#requestPath !== undefined
  }

  openFirst(): void {
    this.page = this.#pages[0] ?? "board"
  }

  turn(): void {
    const pages = this.#pages
    // The board stands in for a view that has nothing to show, so it would appear twice.
    const shown = this.shown
    do this.page = pages[(pages.indexOf(this.page) + 1) % pages.length] ?? "board"
    while (this.shown === shown && !this.#progress.isPreparing)
  }

  /** Moves the selection of a list by a number of rows. */
  move(rows: number): void {
    if (this.page === "trace") this.#tracePanel.scrollBy(-rows)
    else this.invariant = clamp(this.invariant + rows, 0, this.#session.invariantStatuses.length - 1)
  }

  /** Handles the keys of the trace and the invariants. Returns whether the key was one of them. */
  press(key: string, screen: { readonly overlays: Overlays; notify(text: string): void }): boolean {
    const [session, tracePanel, page] = [this.#session, this.#tracePanel, this.page]
    const status = session.invariantStatuses[this.invariant]
    const entry = page === "trace" ? this.rows(1)[0]?.entry.index : undefined
    const describe = this.list().describe
    if (this.#requestPath !== undefined) this.#requestPath = undefined
    else if (!this.isList) return false
    else if (key === "escape" && tracePanel.filter !== "") tracePanel.filter = ""
    else if (key === "escape") this.openFirst()
    else if (key === "pageup" || key === "pagedown") this.move(key === "pageup" ? -10 : 10)
    else if (key === "enter" && page === "invariants" && status) screen.overlays.open(invariantPage(session, status))
    else if (key === "/" && page === "trace") tracePanel.typing = true
    else if (key === "a" && page === "trace") tracePanel.toggleAll()
    else if (key === "enter" && entry !== undefined) screen.overlays.open(eventPage(session, describe, entry))
    else if (key === "v" && entry !== undefined) {
      this.#requestPath = requestPath(session, describe, entry)
      if (this.#requestPath === undefined) screen.notify("No client request caused this event.")
    } else return false
    return true
  }

  list(): TraceList {
    return this.#tracePanel.list(this.#session.describable, this.#session.index)
  }

  rows(maxRows: number) {
    const { index, violations } = this.#session
    return this.list().rows(index, maxRows, this.#tracePanel.scroll, violations[0]?.chain)
  }

  /** The views that are true at the displayed time. One without a time axis shows the outcome, so it appears only then. */
  get views(): readonly CardView[] {
    if (this.#requestPath !== undefined) return [this.#requestPath]
    if (this.page !== "view" || this.#progress.isPastScript || this.#progress.isOverdue) return []
    const { views = [], decidedAt = 0 } = this.#narrator.views() ?? {}
    return this.#session.at >= decidedAt ? views : views.filter(isTimed)
  }

  get shown(): PageName {
    // The page stays empty during a short wait for its views, because the board would only flash.
    const isAwaited = this.page === "view" && this.#progress.isPreparing && !this.#progress.isOverdue
    return this.views.length > 0 || isAwaited ? "view" : this.page === "view" ? "board" : this.page
  }
}
