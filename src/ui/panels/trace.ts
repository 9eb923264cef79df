/** The trace panel: a log with the selected row at the bottom. It highlights the causal chain of a violation. */

import type { NodeInfo } from "#run"
import { memoized } from "../deep-equal.ts"
import type { Scene, TraceRow } from "../scene.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { type ColourRole, hue, type Style, style } from "../terminal/theme.ts"
import { formatInteger, formatSeconds, shortName, truncate } from "./format.ts"
import { framed, type Panel } from "./panel.ts"

const tones: Readonly<Record<TraceRow["tone"], Style>> = {
  plain: "plain",
  dim: "dim",
  ok: "ok",
  warn: "warn",
  bad: style("bad", "bold"),
  info: "accent",
}

const badgeOf = (scene: Scene): string => {
  const { filter, typing, scroll, showsAll, matches } = scene
  const back = scroll > 0 ? `${glyphs.up}${scroll}  ` : ""
  const text = typing ? `${filter}█` : filter === "" ? (showsAll ? "all" : "key events") : filter
  const found = matches === undefined ? "" : `  ${formatInteger(matches)} found`
  return `${back}/ filter: ${text}${found}`
}

/** The node column takes at most a quarter of the panel's width, but may always take this many columns. */
const minActorWidth = 12

/** Returns the width of the time column. */
const timeWidth = ({ head }: Scene): number => Math.max(6, formatSeconds(head).length)

/** The data that the panel shows. Rows are newest first. */
interface TraceData {
  readonly rows: readonly TraceRow[]
  readonly cast: Scene["view"]["cast"]
  /** The width of the time column. */
  readonly time: number
}

/** The column widths and the colours of nodes. */
interface Columns {
  readonly time: number
  readonly actorWidth: number
  readonly hueOf: (id: string) => ColourRole
}

const paintRow = (
  canvas: Canvas,
  y: number,
  row: TraceRow,
  { time, actorWidth, hueOf, now }: Columns & { readonly now: boolean },
): void => {
  if (now) canvas.put(0, y, glyphs.cursor, "focus")
  else if (row.isHighlighted) canvas.put(0, y, glyphs.cure, style("bad", "bold"))
  canvas.right(1 + time, y, formatSeconds(row.entry.at), row.isHighlighted ? "plain" : "dim")
  paintActor(canvas, 2 + time, y, row.who, hueOf, actorWidth)
  const x = 4 + time + actorWidth
  const look = row.isHighlighted ? style(row.tone === "bad" ? "bad" : "strong", "bold") : tones[row.tone]
  canvas.text(x, y, truncate(row.text, canvas.width - x - 1), look)
}

const paintRows = (canvas: Canvas, { rows, cast, time }: TraceData): void => {
  const actorWidth = Math.min(maxLinkWidth(cast), Math.max(minActorWidth, Math.floor(canvas.width / 4)))
  const columns = { time, actorWidth, hueOf: hues(cast) }
  for (const [nth, row] of rows.entries()) {
    paintRow(canvas, rows.length - 1 - nth, row, { ...columns, now: nth === 0 })
  }
}

export const trace: Panel = (canvas, scene) => {
  const inside = framed(canvas, "trace", badgeOf(scene), scene.typing ? "mark" : "dim")
  const rows = scene.rows(inside.height)
  const { cast } = scene.view
  inside.paintCached(paintRows, { rows, cast, time: timeWidth(scene) })
  if (rows.length === 0) {
    const text = scene.filter === "" ? "no events yet" : "no events match the filter"
    inside.text(Math.floor((inside.width - columnsOf(text)) / 2), Math.floor(inside.height / 2), text, "faint")
  }
}

// Each node's name has a fixed colour.

const arrow = "→"

/** Returns a lookup from node id to colour. Unknown ids are dim. */
const hues = memoized((cast: readonly NodeInfo[]): ((id: string) => ColourRole) => {
  const known = new Map(cast.map(({ id }, index) => [id, hue(index)]))
  return (id) => known.get(id) ?? "dim"
})

/** Paints `n1` or `n1→n2` in at most `width` columns, with each name in its colour. The second name may omit its part. */
const paintActor = (
  canvas: Canvas,
  x: number,
  y: number,
  who: string,
  hueOfId: (id: string) => ColourRole,
  width: number,
): void => {
  let taken = 0
  const [from = "", to] = who.split(arrow)
  const part = from.slice(0, from.indexOf(".") + 1)
  taken += canvas.text(x, y, from, hueOfId(from), width)
  if (to === undefined) return
  taken += canvas.text(x + taken, y, arrow, "dim", width - taken)
  canvas.text(x + taken, y, to, hueOfId(to.includes(".") ? to : part + to), width - taken)
}

/** Returns the width of the longest possible link name. */
const maxLinkWidth = memoized((cast: readonly NodeInfo[]): number => {
  const longest = (names: readonly string[]): number => names.reduce((max, name) => Math.max(max, name.length), 0)
  return longest(cast.map(({ id }) => id)) + longest(cast.map(shortName)) + arrow.length
})
