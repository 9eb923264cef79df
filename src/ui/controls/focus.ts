/** What the user looks at on a board: the selected node or region, and the zoom that is open in place of the board. */
import type { NodeInfo } from "#simulator/run"
import type { RunBoard } from "#ui/board"
import type { Session } from "../session/session.ts"

export class Focus {
  /** The index of the selected node. */
  selected: number
  readonly #session: Session
  /** The selected region. If there is none, a node is selected. */
  region: string | undefined
  /** The index of the open zoom among those of the board. */
  #zoom: number | undefined
  /** A zoom reads the trace only while it is open, so that the others cost nothing. It has seen the entries before `index`. */
  #fold: { readonly run: Session["run"]; readonly board: RunBoard; index: number } | undefined

  /** Selects the node or region `name`, or else the first region or the leader. */
  constructor(session: Session, name: string | undefined) {
    this.#session = session
    this.selected = session.view.leader
    this.select(name ?? this.#regions[0])
  }

  /** The selected node. */
  get node(): NodeInfo {
    const { cast } = this.#session.view
    return (cast[this.selected] ?? cast[0]) as NodeInfo
  }

  /** The regions that can be selected, which are the rows of a grid. */
  get #regions(): readonly string[] {
    return this.#session.view.board.model.regions ?? []
  }

  /** Selects the node or the region with a name, if there is one. */
  select(name: string | undefined): void {
    const region = this.#regions.find((each) => each === name)
    const index = this.#session.view.cast.findIndex((node) =>
      region ? node.region === region && !node.client : node.id === name,
    )
    if (index < 0) return
    this.selected = index
    this.region = region
  }

  /** Selects the next or the previous node, in the order of the board or else among all servers. */
  move(direction: number, isOnBoard: boolean): void {
    const { cast, board } = this.#session.view
    const ids = isOnBoard ? (this.zoom() ?? board).order : cast.flatMap(({ id, client }) => (client ? [] : id))
    const current = ids.includes(this.node.id) ? this.node.id : this.node.region
    this.select(ids.at((ids.indexOf(current) + Math.sign(direction)) % ids.length))
  }

  get isZoomed(): boolean {
    return this.#zoom !== undefined
  }

  /** Opens a zoom of a column, or the next one if one is open. The selection stays in its region. Returns false if there is none. */
  zoomIn(column: number): boolean {
    const { board, cast } = this.#session.view
    const near = [this.node, ...cast.filter(({ region }) => region === this.node.region)].map(({ id }) => id)
    const { zooms } = board
    const own = zooms.filter((zoom) => zoom.column === column)
    const open = own.findIndex((zoom) => zoom === zooms[this.#zoom ?? -1])
    const next =
      open >= 0
        ? own[(open + 1) % own.length]
        : (near.flatMap((node) => own.filter(({ nodes }) => nodes.includes(node)))[0] ?? own[0])
    if (next === undefined) return false
    this.#zoom = zooms.indexOf(next)
    this.#fold = undefined
    this.select(near.find((id) => next.nodes.includes(id)) ?? next.nodes[0])
    return true
  }

  zoomOut(): void {
    this.#zoom = this.#fold = undefined
    this.select(this.node.region)
  }

  /** The open zoom at the displayed time. After a rewind or a rerun, it reads the trace from its start. */
  zoom(): RunBoard | undefined {
    if (this.#zoom === undefined) return undefined
    const { run, index, at, view } = this.#session
    if (this.#fold?.run !== run || this.#fold.index > index) {
      const board = view.board.zoom(this.#zoom)
      this.#fold = board && { run, board, index: 0 }
    }
    const fold = this.#fold
    while (fold !== undefined && fold.index < index) fold.board.see(run.trace.entry(fold.index++))
    fold?.board.reach(at)
    return fold?.board
  }
}
