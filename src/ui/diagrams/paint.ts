/** Selects the painter of a view. `peers` are the views on the screen, including this one or its whole: they share gutters and scales. */
import { sumAll } from "effect/Number"
import type { CardView, ChartView, LanesView } from "#simulator/run"
import { range } from "#simulator/util"
import { chartGutter, chartHeight, paintChart } from "./chart.ts"
import { lanesGutter, lanesHeight, paintLanes } from "./lanes.ts"
import { logsHeight, paintLogs } from "./logs.ts"
import { paintRing, ringHeight } from "./ring.ts"
import { paintSequence, sequenceHeight } from "./sequence.ts"
import type { HeightRange, Sheet } from "./sheet.ts"

const alike = <V extends CardView>(view: V, peers: readonly CardView[]): readonly V[] =>
  peers.filter((peer): peer is V => peer.kind === view.kind)

/** Views of the same interval get the same gutter, so that their time axes line up. */
const gutterOf = ({ from, to }: ChartView | LanesView, peers: readonly CardView[]): number =>
  Math.max(
    ...peers
      .filter((peer) => peer.kind === "chart" || peer.kind === "lanes")
      .filter((peer) => peer.from === from && peer.to === to)
      .map((peer) => (peer.kind === "chart" ? chartGutter(peer) : lanesGutter(peer))),
  )

export const viewHeight = (view: CardView, peers: readonly CardView[], width: number): HeightRange => {
  switch (view.kind) {
    case "chart":
      return chartHeight
    case "lanes":
      return lanesHeight(view)
    case "logs":
      return logsHeight(view)
    case "ring":
      return ringHeight(view)
    case "sequence":
      return sequenceHeight(view, alike(view, peers), width)
  }
}

export const paintView = (sheet: Sheet, view: CardView, peers: readonly CardView[]): void => {
  if (view.kind === "chart") paintChart(sheet, view, gutterOf(view, peers))
  else if (view.kind === "lanes") paintLanes(sheet, view, gutterOf(view, peers))
  else if (view.kind === "logs") paintLogs(sheet, view, alike(view, peers))
  else if (view.kind === "ring") paintRing(sheet, view)
  else paintSequence(sheet, view, alike(view, peers))
}

/** Divides rows among the views that fit, with a blank row between them. Spare rows go to the smallest view that can use them. */
export const shareRows = (heights: readonly HeightRange[], room: number): readonly number[] => {
  const rows = heights.map(({ min }) => min)
  const spare = room - sumAll(rows) - (rows.length - 1)
  if (spare < 0) return rows.length > 1 ? shareRows(heights.slice(0, -1), room) : [room]
  for (const _ of range(0, spare)) {
    const growing = [...rows.keys()].filter((nth) => (rows[nth] ?? 0) < (heights[nth]?.max ?? 0))
    const [smallest] = growing.toSorted((a, b) => (rows[a] ?? 0) - (rows[b] ?? 0))
    if (smallest !== undefined) rows[smallest] = (rows[smallest] ?? 0) + 1
  }
  return rows
}
