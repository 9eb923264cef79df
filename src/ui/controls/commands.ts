/** The interface through which key bindings, the mouse and detail pages use the controller. */
import type { FaultKind } from "#world"
import type { PanelName } from "../scene.ts"
import type { Session } from "../session/session.ts"
import type { NodeView } from "../session/view.ts"
import type { Direction } from "../stage/geometry.ts"
import type { Menu } from "./menus.ts"
import type { Selection } from "./selection.ts"
import type { TraceList, TracePanelState } from "./trace-list.ts"

export interface Commands {
  readonly session: Session
  readonly selection: Selection
  readonly tracePanel: TracePanelState
  readonly faultActions: {
    readonly node: NodeView | undefined
    toggleOnNode(kind: FaultKind): void
    toggleOnLinks(kind: FaultKind): void
    intercept(): void
    healAll(): void
  }

  // Time
  /** Whether the session is still at its initial pause. */
  readonly isOpening: boolean
  toggle(): void
  live(): void
  reverse(): void
  replay(): void
  step(entries: number): void
  /** Moves by a duration in microseconds, the unit of all times here. */
  shift(micros: number): void
  seek(at: number): void
  scrub(direction: 1 | -1): void
  jump(direction: 1 | -1): void
  changeSpeed(direction: 1 | -1): void
  toggleConstantSpeed(): void
  forgetPreviousRun(): void

  // Navigation
  list(): TraceList
  /** Opens a panel, or closes it if it is open. */
  togglePanel(panel: PanelName): void
  zoom(): void
  move(rows: number): void
  /** Selects the next node in a direction in the cluster view, or the link to that node. */
  selectNeighbour(direction: Direction, what: "node" | "link"): void
  editFilter(): void
  toggleAllEntries(): void
  nextMatch(direction: 1 | -1): void
  changeTheme(): void
  changeMouse(): void

  // Session
  open(what: Menu | "help"): void
  explain(): void
  showMetrics(): void
  showCard(): void
  escape(): void
  copyReplayCommand(): void
  search(): void
  quit(keep?: boolean): void
  /** Shows a toast. */
  showToast(text: string, tone?: "ok" | "warn" | "bad"): void
  /** Shows a newly violated invariant, if there is one. */
  showNewViolation(): void
}
