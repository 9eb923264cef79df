/** What the user looks at on a board: a selected region, and the zoom that is open in place of the board. */
import type { PartBoard } from "#ui/board"
import type { Session } from "../session/session.ts"

export class Focus {
  /** The selected region. If there is none, a node is selected. */
  region: string | undefined
  /** The index of the open zoom among those of the board. */
  #zoom: number | undefined
  /** A zoom reads the trace only while it is open, so that the others cost nothing. It has seen the entries before `index`. */
  #fold: { readonly run: Session["run"]; readonly board: PartBoard; index: number } | undefined

  get isZoomed(): boolean {
    return this.#zoom !== undefined
  }

  /** Opens a zoom of a column, preferring one about the nodes `near`. If one is open already, it opens the next. Returns the zoom's nodes. */
  zoomIn({ zooms }: PartBoard, column: number, near: readonly string[]): readonly string[] | undefined {
    const own = zooms.filter((zoom) => zoom.column === column)
    const open = own.findIndex((zoom) => zoom === zooms[this.#zoom ?? -1])
    const next =
      open >= 0
        ? own[(open + 1) % own.length]
        : (near.flatMap((node) => own.filter(({ nodes }) => nodes.includes(node)))[0] ?? own[0])
    if (next === undefined) return undefined
    this.#zoom = zooms.indexOf(next)
    this.#fold = undefined
    return next.nodes
  }

  zoomOut(): void {
    this.#zoom = this.#fold = undefined
  }

  /** The open zoom at the displayed time. After a rewind or a rerun, it reads the trace from its start. */
  zoomOf({ run, index, at, view }: Session): PartBoard | undefined {
    if (this.#zoom === undefined) return undefined
    if (this.#fold?.run !== run || this.#fold.index > index) {
      const board = view.boards.parts[0]?.zoom(this.#zoom)
      this.#fold = board && { run, board, index: 0 }
    }
    const fold = this.#fold
    while (fold !== undefined && fold.index < index) fold.board.see(run.trace.entry(fold.index++))
    fold?.board.reach(at)
    return fold?.board
  }
}
