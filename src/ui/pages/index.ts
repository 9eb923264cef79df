/** The detail pages. `e` explains the selection and the focused panel, and `v` lists the metrics. */

import type { Run } from "#run"
import type { Entry } from "#sim"
import type { Commands } from "../controls/commands.ts"
import type { Detail } from "../controls/overlays.ts"
import { inSeconds } from "../panels/format.ts"
import type { StyledLine } from "../scene.ts"
import { aboutEvent } from "./event.ts"
import { aboutInvariant } from "./invariant.ts"
import { legendOf } from "./legend.ts"
import { heading } from "./lines.ts"
import { aboutLink, aboutNode } from "./node-and-link.ts"
import { aboutBeside } from "./previous-run.ts"

const nothing: ReadonlySet<number> = new Set()

export const detailOf = (controller: Commands): Detail => {
  const { session } = controller
  const { sayable, view, index } = session
  const { focus, link, invariant } = controller.selection
  const list = controller.list()
  const say = (entry: Entry) => list.say(entry)
  const own = controller.own().find(({ panel }) => panel === focus)
  const legend = ["", ...legendOf(sayable, focus, own)]
  if (focus === "trace") {
    const selected = list.rows(index, 1, controller.browse.scroll, nothing)[0]?.entry.index ?? index - 1
    return { title: "event", lines: [...aboutEvent(sayable, say, selected, index), ...legend] }
  }
  if (focus === "invariants") {
    const standing = session.invariantStatuses[invariant]
    if (standing !== undefined) {
      return { title: standing.name, lines: [...aboutInvariant(session, standing), ...legend] }
    }
  }
  if (link !== undefined && focus === "stage") {
    const lines = aboutLink(view, link, (entry) => say(session.run.trace.entry(entry)))
    return { title: "link", lines: [...lines, ...legend] }
  }
  const node = controller.faultActions.node
  if (focus === "metrics" || focus === "timeline" || node === undefined) {
    const { beside } = session
    const lines = focus === "timeline" && beside !== undefined ? aboutBeside(session, beside) : []
    return { title: focus === "stage" ? "cluster" : focus, lines: [...lines, ...legendOf(sayable, focus, own)] }
  }
  return { title: node.id, lines: [...aboutNode(sayable, say, node, view), ...legend] }
}

// The page of a run's metrics so far.

export const measuredIn = ({ figures, now }: Run): readonly (string | StyledLine)[] => {
  const width = Math.max(...figures.map(({ name }) => name.length))
  return [
    heading(`MEASURED OVER ${inSeconds(now, 1)} s`),
    "",
    ...figures.map(({ name, value, unit }) => `  ${name.padEnd(width)}  ${value} ${unit}`.trimEnd()),
  ]
}
