/** What the user looks at on a board: the selected node or region, and the open zoom, which is a board of one tier or shard. */

import { assert } from "#simulator/kit"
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
  /** A cache of the open zoom's board, which has seen the trace entries before `index`. Closed zooms cost nothing. */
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
    // A replay with fewer nodes may lack the selected one.
    const node = cast[this.selected] ?? cast[0]
    assert(node !== undefined, "a run has a node")
    return node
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
    const servers = cast.filter(({ client }) => !client).map(({ id }) => id)
    const ids = isOnBoard ? (this.zoom() ?? board).order : servers
    // The order of a grid lists regions instead of nodes.
    const current = ids.includes(this.node.id) ? this.node.id : this.node.region
    this.select(ids.at((ids.indexOf(current) + Math.sign(direction)) % ids.length))
  }

  get isZoomed(): boolean {
    return this.#zoom !== undefined
  }

  /** Opens a zoom of a column, or the next one if one is open. The selection stays in its region. Returns false if there is none. */
  zoomIn(column: number): boolean {
    const zoom = this.#nextZoomOf(column)
    if (zoom === undefined) return false
    this.#zoom = this.#session.view.board.zooms.indexOf(zoom)
    this.#fold = undefined
    this.select(this.#nearbyNodes.find((id) => zoom.nodes.includes(id)) ?? zoom.nodes[0])
    return true
  }

  /** The ids of the selected node, and then of all nodes in its region. */
  get #nearbyNodes(): readonly string[] {
    const neighbours = this.#session.view.cast.filter(({ region }) => region === this.node.region)
    return [this.node, ...neighbours].map(({ id }) => id)
  }

  /** The zoom after the open one in a column, or else the one nearest to the selection. */
  #nextZoomOf(column: number): RunBoard["zooms"][number] | undefined {
    const { zooms } = this.#session.view.board
    const inColumn = zooms.filter((zoom) => zoom.column === column)
    const open = this.#zoom === undefined ? undefined : zooms[this.#zoom]
    if (open?.column === column) return inColumn[(inColumn.indexOf(open) + 1) % inColumn.length]
    const [nearest] = this.#nearbyNodes.flatMap((id) => inColumn.filter(({ nodes }) => nodes.includes(id)))
    return nearest ?? inColumn[0]
  }

  zoomOut(): void {
    this.#zoom = undefined
    this.#fold = undefined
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
    if (fold === undefined) return undefined
    while (fold.index < index) fold.board.see(run.trace.entry(fold.index++))
    fold.board.reach(at)
    return fold.board
  }
}
