/** The layout of replicated logs: a row for each node, and a column for each index. A partition is a line between its sides. */
import type { LogTable, LogTableRow, TextSpan } from "#simulator/kit"
import { type BoxContext, badgeOf, target } from "./boxes.ts"
import type { LiveCluster } from "./cluster.ts"
import { formFor, type Rect } from "./marks.ts"
import { brokenLinks, drawPartition, sidesOf } from "./partitions.ts"
import type { Hop, Place } from "./trail.ts"
import { drawHops } from "./wires.ts"

/** The offsets of a row's fields from its left edge, and their total width. */
const fields = { role: 5, epoch: 15, timer: 21, width: 28 } as const
/** Below this width, the entries go under the fields. */
const minWidthBeside = 56
const gapWidth = 2

/** The rows, grouped by the sides of a partition. */
export const rowsBySide = ({ rows }: LogTable, cluster: LiveCluster): readonly (readonly LogTableRow[])[] =>
  sidesOf(
    rows.map(({ node }) => node),
    cluster,
  ).map((side) => rows.filter(({ node }) => side.includes(node)))

/** A column: its position in `LogTable.indexes`, its log index, and its offset in cells. */
interface Column {
  readonly nth: number
  readonly index: number
  readonly offset: number
  readonly followsGap: boolean
}

/** The most important columns that fit, in log order, and the width of one. */
const columnsOf = ({ indexes, rows }: LogTable, room: number): readonly [readonly Column[], number] => {
  const labels = [...indexes.map(String), ...rows.flatMap(({ entries }) => entries.map((each) => each?.glyph ?? ""))]
  // A short log gets wide columns, so that their notes are whole words.
  const least = indexes.length * 9 <= room ? 8 : room > 80 ? 4 : 3
  const step = 1 + Math.max(least, ...labels.map(({ length }) => length))
  for (let count = Math.min(indexes.length, Math.floor(room / step)); count > 0; count--) {
    const chosen = indexes.slice(0, count).toSorted((a, b) => a - b)
    let end = 0
    const columns = chosen.map((index, position): Column => {
      const followsGap = index > (chosen[position - 1] ?? 0) + 1
      end += step + (followsGap ? gapWidth : 0)
      return { nth: indexes.indexOf(index), index, offset: end - step, followsGap }
    })
    if (end <= room) return [columns, step]
  }
  return [[], step]
}

const nameOf = ({ selected }: BoxContext, node: string): TextSpan =>
  node === selected ? [`▸${node}`, "mark", "chip"] : [` ${node}`, "strong", "bold"]

const drawFields = (
  scene: BoxContext,
  row: LogTableRow,
  side: readonly LogTableRow[],
  { x, y, height }: Rect,
): void => {
  const { sheet, cluster } = scene
  const { node, role, epoch, timer, votes, remark } = row
  const troubles = cluster.troublesOf(node)
  const others = troubles.filter((each) => each !== "DOWN")
  sheet.write(x, y, [nameOf(scene, node)])
  sheet.line(x + fields.role, y, fields.epoch - fields.role, [troubles.includes("DOWN") ? badgeOf(["DOWN"]) : role])
  sheet.line(x + fields.epoch, y, 4, [], [epoch])
  if (votes !== undefined) sheet.line(x + fields.timer, y, 5, [votes])
  else if (timer !== undefined)
    sheet.marks.push({ kind: "meter", x: x + fields.timer, y, width: 5, height: 1, shares: [timer] })
  const links = brokenLinks(cluster, [node], () => side.map((each) => each.node))
  const cuts = links === undefined ? [] : [links]
  const spans = [...others.map((each) => badgeOf([each])), ...cuts, ...(remark === undefined ? [] : [remark])]
  // The faults share a line rather than hide each other.
  const isCrowded = others.length + cuts.length >= Math.max(2, height)
  const lines = isCrowded ? [[badgeOf(others), ...cuts]] : spans.map((span) => [span])
  for (const [nth, line] of lines.slice(0, height - 1).entries())
    sheet.line(x + fields.role, y + 1 + nth, fields.width - fields.role - 1, line)
}

/** Draws a node's entries, the mark of its commit index, and below them a label for each run of entries with the same note. */
const drawEntries = (
  { sheet }: BoxContext,
  row: LogTableRow,
  columns: readonly Column[],
  step: number,
  { x, y, height }: Rect,
): void => {
  const runs: { readonly note: TextSpan; readonly from: number; to: number }[] = []
  if (row.commit === 0) sheet.write(x - 1, y, [["┃", "strong", "bold"]])
  for (const { nth, index, offset, followsGap } of columns) {
    const entry = row.entries[nth]
    if (followsGap && entry !== undefined) sheet.write(x + offset - gapWidth, y, [["…", "dim"]])
    if (entry === undefined) continue
    const { glyph, colour, isMarked, note } = entry
    sheet.write(x + offset, y, [[glyph.padEnd(step - 1), colour, isMarked ? "chip" : "bold"]])
    if (index === row.commit) sheet.write(x + offset + step - 1, y, [["┃", "strong", "bold"]])
    const last = runs.at(-1)
    if (last !== undefined && String(last.note) === String(note)) last.to = offset + step - 1
    else runs.push({ note, from: offset, to: offset + step - 1 })
  }
  for (const { note, from, to } of height > 1 ? runs : []) {
    const label = [note[0]].flat().find(({ length }) => length <= to - from) ?? ""
    sheet.write(x + from, y + 1, [[`${label} `.padEnd(to - from, "─").slice(0, to - from), note[1] ?? "dim"]])
  }
}

/** Draws the clients side by side. Each has its status, or the nodes that it cannot reach. */
const drawClients = (scene: BoxContext, { clients, rows }: LogTable, { x, y, width }: Rect): void => {
  const step = Math.min(30, Math.floor(width / clients.length))
  for (const [nth, { node, status }] of clients.entries()) {
    const links = brokenLinks(scene.cluster, [node], () => rows.map((row) => row.node))
    const spans: TextSpan[] = [
      nameOf(scene, node),
      [" "],
      scene.cluster.troubleOf(node) === "DOWN" ? badgeOf(["DOWN"]) : status,
    ]
    const forms: TextSpan[][] =
      links === undefined
        ? []
        : [
            [...spans, [" "], links],
            [...spans.slice(0, 2), links],
          ]
    scene.sheet.line(x + nth * step, y, step - 1, forms.find((form) => formFor(form, step - 1) !== undefined) ?? spans)
    target(scene, node, { x: x + nth * step, y, width: step - 1, height: 1 })
  }
}

/** The number of lines that a table needs where its entries go under its fields. */
export const stackedHeightOf = ({ rows }: LogTable): number => 5 * rows.length + 3

/** Draws a table, with a wire on its left for the first of the hops to each row. */
export const drawLogs = (scene: BoxContext, table: LogTable, area: Rect, hops: readonly Hop[]): void => {
  const { sheet, cluster } = scene
  const [x, width] = [area.x + 3, area.width - 3]
  const isBeside = width >= minWidthBeside
  const [left, headings] = isBeside ? [x + fields.width, 1] : [x + 2, 2]
  const sides = rowsBySide(table, cluster)
  const free = area.height - headings - 1
  // A row keeps its last line for a partition if there is room, so that rows do not move when one begins.
  const pitch = Math.min(6, Math.floor((free + 1) / table.rows.length))
  const isTight = pitch < 3
  const height = isTight ? Math.floor((free - sides.length + 1) / table.rows.length) : pitch - 1
  if (height < (isBeside ? 1 : 4) || width < fields.width) return
  const [columns, step] = columnsOf(table, x + width - left)
  sheet.write(x + fields.role, area.y, [["role      epoch timer", "dim"]])
  for (const { index, offset } of columns) sheet.write(left + offset, area.y + headings - 1, [[`${index}`, "dim"]])
  const places = new Map<string, Place>()
  let y = area.y + headings
  for (const [nth, side] of sides.entries()) {
    if (nth > 0) {
      y += Number(isTight)
      const line = y - (isBeside && pitch > 4 ? 2 : 1)
      drawPartition(sheet, [
        [x, line],
        [x + width - 1, line],
      ])
    }
    for (const row of side) {
      places.set(row.node, { column: 0, y, left: x, right: x + width })
      target(scene, row.node, { x, y, width, height })
      drawFields(scene, row, side, { x, y, width, height: isBeside ? height : 2 })
      sheet.isDimmed = cluster.troubleOf(row.node) === "DOWN"
      drawEntries(scene, row, columns, step, { x: left, y: isBeside ? y : y + 2, width, height })
      sheet.isDimmed = false
      y += isTight ? height : pitch
    }
  }
  // The wires are on the left, so the client of a request comes first in its line.
  const caller = table.clients.find(({ node }) => hops.some(({ from, to }) => from === node || to === node))
  const clients = table.clients.toSorted((a, b) => Number(b === caller) - Number(a === caller))
  const line = { x, y: Math.min(y, area.y + area.height - 1), width, height: 1 }
  drawClients(scene, { ...table, clients }, line)
  if (caller !== undefined) places.set(caller.node, { column: 0, y: line.y, left: x, right: x + width })
  const latest = [...places.keys()].flatMap(
    (node) => hops.find(({ from, to }) => to === node && places.has(from)) ?? [],
  )
  // A triangle would look like the mark of the selected node.
  drawHops(
    sheet,
    latest.map((hop) => ({ ...hop, arrowhead: "→" })),
    places,
    4,
    area,
  )
}
