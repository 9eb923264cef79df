/** The user's focus and selection: the focused panel, the zoom, and the selected node, link and invariant. */
import { allPanels, type PanelName, type SystemPanel } from "../scene.ts"
import type { Link, NodeView, View } from "../session/view.ts"

const maxTimelineZoom = 5

export class Selection {
  focus: PanelName = "stage"
  /** Previously focused panels, newest first. */
  recent: readonly PanelName[] = []
  zoomed = false
  /** The zoom level of the timeline. Each level halves the visible range. */
  timelineZoom = 0
  /** The index of the selected node, and the selected link from it, if any. */
  node = 0
  link: Link | undefined
  /** The index of the selected invariant in display order. */
  invariant = 0

  focusOn(panel: PanelName): void {
    if (panel === this.focus) return
    this.recent = [this.focus, ...this.recent.filter((each) => each !== panel)]
    this.focus = panel
  }

  zoomTimeline(by: 1 | -1): void {
    this.timelineZoom = Math.max(0, Math.min(maxTimelineZoom, this.timelineZoom + by))
  }

  /** Focuses the next or previous panel in reading order. */
  moveFocus(places: 1 | -1, systemPanels: readonly SystemPanel[]): void {
    const names = allPanels(systemPanels)
    this.focusOn(names[(names.indexOf(this.focus) + places + names.length) % names.length] as PanelName)
  }

  /** Selects a node by its id, or a link written as `a->b`. */
  select(target: string, view: View): void {
    const [from = -1, to] = target.split("->").map((id) => view.nodes.findIndex((node) => node.id === id))
    if (to === undefined) this.node = from
    else {
      this.node = from
      this.link = { from, to }
    }
  }

  /** Selects the leader, which users most often want to crash, or else the first node. `part` limits the search to one part. */
  selectLeader(nodes: readonly NodeView[], part?: string): void {
    const among = nodes.filter((node) => part === undefined || node.part === part)
    this.link = undefined
    this.node = (among.find(({ picture }) => picture?.isLeader === true) ?? among[0])?.index ?? 0
  }
}
