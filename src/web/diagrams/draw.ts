/**
 * Draws view models as SVG with real text. A view is laid out for its width, so that its text keeps its size on a phone. Like the
 * terminal's painters, these are pure functions of the JSON, and know no system.
 */
import { sumAll } from "effect/Number"
import type { CardView, ChartView, LanesView } from "#simulator/run"
import { listed, plural } from "#simulator/text"
import { clamp } from "#simulator/util"
import { formatTick, isMessage, rowsOf, signOf } from "#ui/diagrams"
import { escapeXml } from "../svg/xml.ts"
import { chartGutter, drawChart } from "./chart.ts"
import { Drawing, markup } from "./drawing.ts"
import { drawLanes, lanesGutter } from "./lanes.ts"
import { drawLogs } from "./logs.ts"
import { drawRing } from "./ring.ts"
import { drawSequence } from "./sequence.ts"

/** A size in pixels. A view uses less height if it has no use for it, and more if its text needs more. */
export interface Room {
  readonly width: number
  readonly height: number
}

const alike = <V extends CardView>(view: V, peers: readonly CardView[]): readonly V[] =>
  peers.filter((peer): peer is V => peer.kind === view.kind)

/** Views of the same interval get the same gutter, so that their time axes line up. */
const gutterOf = ({ from, to }: ChartView | LanesView, peers: readonly CardView[], width: number): number =>
  Math.max(
    ...peers
      .filter((peer) => peer.kind === "chart" || peer.kind === "lanes")
      .filter((peer) => peer.from === from && peer.to === to)
      .map((peer) => (peer.kind === "chart" ? chartGutter(peer) : lanesGutter(peer, width))),
  )

/** Draws a view. `peers` are the views that are shown with it, including this one or its whole: they share gutters and scales. */
export const drawView = (view: CardView, { width, height }: Room, peers: readonly CardView[] = [view]): Drawing => {
  const drawing = new Drawing(width)
  if (view.kind === "chart") drawChart(drawing, view, gutterOf(view, peers, width), height)
  else if (view.kind === "lanes") drawLanes(drawing, view, gutterOf(view, peers, width), height)
  else if (view.kind === "logs") drawLogs(drawing, view, alike(view, peers), height)
  else if (view.kind === "ring") drawRing(drawing, view, height)
  else drawSequence(drawing, view, alike(view, peers), height)
  return drawing.finish()
}

/** Returns a view's contents as sentences, for screen readers. */
export const describeView = (view: CardView): string => {
  const sentences = (heading: string, parts: readonly string[]) => `${[heading, ...parts].join(". ")}.`
  const labels = (all: readonly ({ readonly label: string } | null)[]) =>
    listed([...new Set(all.flatMap((each) => each?.label || []))]) || "nothing"
  switch (view.kind) {
    case "chart":
      return sentences(
        `Chart: ${view.title}`,
        view.layers.map(({ label, values }) => `${label}: at most ${formatTick(Math.max(0, ...values))}`),
      )
    case "lanes":
      return sentences(
        `Timeline: ${view.title}`,
        view.lanes.map(({ name, spans }) => `${name}: ${labels(spans)}`),
      )
    case "logs":
      return sentences(
        `Logs: ${view.title}`,
        view.rows.map(({ name, role, entries }) => `${name}, ${role}: ${labels(entries)}`),
      )
    case "ring":
      return sentences(
        `Hash ring: ${view.title}`,
        view.owners.map(({ name, count }) => `${name}: ${plural(count, "key")}`),
      )
    case "sequence": {
      const nameOf = (actor: number) => view.actors[actor]?.name
      const rows = rowsOf(view).map((row) => {
        if (row.from === undefined && signOf(row.tone) !== "") return row.label
        if (!isMessage(row)) return `${row.from === undefined ? "Fault" : nameOf(row.from)}: ${row.label}`
        return `${nameOf(row.from)} to ${nameOf(row.to)}: ${row.label}${row.isLost === true ? " (lost)" : ""}`
      })
      return sentences("Sequence diagram", rows)
    }
  }
}

/** The space between two views. */
const viewGap = 10

/**
 * Draws the views of one or more sides, each side as one column. The views at the same position get the same height, and what
 * `room` has to spare goes to those that can use it. `shown` may replace a view by a part of it.
 */
export const drawColumns = (
  sides: readonly (readonly CardView[])[],
  { width, height }: Room,
  shown: (view: CardView) => CardView = (view) => view,
): readonly { readonly svg: string; readonly height: number }[] => {
  const peers = sides.flat()
  const rows = Array.from({ length: Math.max(0, ...sides.map(({ length }) => length)) }, (_, nth) =>
    sides.flatMap((views) => views.slice(nth, nth + 1)),
  )
  const heightOf = (row: readonly CardView[], offered: number) =>
    Math.max(...row.map((view) => drawView(view, { width, height: offered }, peers).bottom))
  const limits = rows.map((row) => ({ row, min: heightOf(row, 0), max: heightOf(row, height) }))
  const spare = height - sumAll(limits.map(({ min }) => min + viewGap)) + viewGap
  const share = clamp(spare / (sumAll(limits.map(({ min, max }) => max - min)) || 1), 0, 1)
  const slots = limits.map(({ row, min, max }) => {
    // Labels that need rows of their own can make a view taller than it was asked to be.
    const target = min + share * (max - min)
    const offered = target - Math.max(0, heightOf(row, target) - target)
    return { offered, height: heightOf(row, offered) }
  })
  return sides.map((views) => {
    let y = 0
    const groups = views.map((view, nth) => {
      const { offered = 0, height: taken = 0 } = slots[nth] ?? {}
      const { svg } = drawView(shown(view), { width, height: offered }, peers)
      const top = y
      y += taken + viewGap
      return markup`<g transform="translate(0 ${top})">${svg}</g>`
    })
    return { svg: groups.join(""), height: Math.ceil(Math.max(0, y - viewGap)) }
  })
}

/** Wraps a column of views in an `<svg>` element for an HTML page. */
export const renderColumn = (
  views: readonly CardView[],
  { svg, height }: { readonly svg: string; readonly height: number },
  width: number,
  classes = "",
): string =>
  `<svg class="view ${classes}" role="img" aria-label="${escapeXml(views.map(describeView).join(" "))}" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">${svg}</svg>`
