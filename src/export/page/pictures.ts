/// <reference lib="dom" />
/** The middle of a page: the board, the scenario's views as they grow, and the card. Each is laid out for the room it has. */
import { toSeconds, type View } from "#run"
import type { Film } from "#ui/film"
import { clamp, isTimed, lastChange, viewAt } from "#ui/views"
import { cellHeight, cellWidth } from "../svg/glyphs.ts"
import { drawColumns, renderColumn } from "../views/view.ts"
import { type Grid, renderCluster } from "./cluster.ts"
import { element, render } from "./dom.ts"
import type { Pane } from "./layout.ts"

/** The width of a cell of the board in pixels, and the limits on its size in cells. */
const cellPixels = 8
const columns = { min: 50, max: 130 }
const rows = { min: 21, max: 36 }

export class Pictures {
  #pane = element("screen").dataset.pane as Pane
  #grid: Grid = { width: columns.min, height: rows.min }
  #drawnViews: { readonly views: readonly View[]; readonly key: string } | undefined

  get pane(): Pane {
    return this.#pane
  }

  set pane(pane: Pane) {
    this.#pane = pane
    element("screen").dataset.pane = pane
  }

  /** Updates the buttons that select a pane. */
  drawButtons(available: Readonly<Record<Pane, boolean>>): void {
    if (!available[this.#pane]) this.pane = "cluster"
    for (const button of element("panes").querySelectorAll("button")) {
      const pane = button.dataset.pane as Pane
      button.disabled = !available[pane]
      button.ariaPressed = String(pane === this.#pane)
    }
  }

  /** `selected` is the id of the node to highlight. */
  drawCluster(film: Film, at: number, selected?: string): void {
    const cluster = element("cluster")
    if (cluster.clientWidth === 0) return
    const width = Math.floor(clamp(cluster.clientWidth / cellPixels, columns.min, columns.max))
    const rowPixels = (cluster.clientWidth / width) * (cellHeight / cellWidth)
    this.#grid = { width, height: Math.floor(clamp(cluster.clientHeight / rowPixels, rows.min, rows.max)) }
    render("cluster", renderCluster(film, at, this.#grid, selected))
  }

  /** Draws views as they are at a time in microseconds. */
  drawViews(views: readonly View[], at: number): void {
    const container = element("views")
    if (views.length === 0) render("views", "")
    // A wide screen shows this pane as soon as it is not empty, and only then does it have a size.
    else if (container.childElementCount === 0) render("views", "<svg></svg>")
    const room = { width: container.clientWidth, height: container.clientHeight }
    const now = toSeconds(at)
    const key = [room.width, room.height, ...views.filter(isTimed).map((view) => lastChange(view, now))].join()
    const isDrawn = this.#drawnViews?.views === views && this.#drawnViews.key === key
    this.#drawnViews = { views, key }
    if (isDrawn || views.length === 0 || room.width === 0) return
    const soFar = (view: View): View => (isTimed(view) ? viewAt(view, now) : view)
    // Scaling would make the text too small, so a second view that does not fit is left out.
    const fitting = drawColumns([views], room, soFar).every(({ height }) => height <= 1.1 * room.height)
    const shown = fitting ? views : views.slice(0, 1)
    const [column] = drawColumns([shown], room, soFar)
    if (column !== undefined) render("views", renderColumn(shown.map(soFar), column, room.width))
  }

  /** Returns the id of the node at the position of a click on the board, if there is one. */
  nodeAt(film: Film, at: number, { clientX, clientY }: MouseEvent): string | undefined {
    const matrix = element("cluster").querySelector("svg")?.getScreenCTM()?.inverse()
    const { x, y } = new DOMPoint(clientX, clientY).matrixTransform(matrix)
    return film.nodeAt({ ...this.#grid, x: Math.floor(x / cellWidth), y: Math.floor(y / cellHeight) }, at)
  }
}
