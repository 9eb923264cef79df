/**
 * A table of replicated logs. Each node has a row, with its fields and its entries, and the clients share the last line. The wires run on
 * the left, and a partition is a line between its sides.
 */
import type { LogTable, LogTableRow, TextSpan } from "#simulator/kit"
import type { LiveCluster } from "../observe/cluster.ts"
import type { Hop } from "../observe/hops.ts"
import { rowsBySide, sidesOfTable } from "../observe/sides.ts"
import { badgeOf } from "./badges.ts"
import { addTarget, type BoxContext, cursor } from "./context.ts"
import { columnsOf, drawEntries } from "./log-entries.ts"
import { formFor, type Rect } from "./marks.ts"
import { drawPartition } from "./partition-lines.ts"
import { brokenLinks } from "./partitions.ts"
import { drawHops } from "./routing.ts"
import type { Place } from "./wires.ts"

// The fields of a node

/** The offset of each field from the left edge of its row, and its width. */
const fields = {
  role: { offset: 5, width: 10 },
  epoch: { offset: 15, width: 4 },
  timer: { offset: 21, width: 5 },
  remarks: { offset: 5, width: 22 },
}
const widthOfFields = 28

const nameOf = ({ selected }: BoxContext, node: string): readonly TextSpan[] => [
  [node === selected ? cursor : " ", "mark", "bold"],
  [node, "strong", "bold"],
]

/** The `room` lines below a node's role: its troubles, its broken links within its `side`, and its remark. */
const remarksOf = (cluster: LiveCluster, { node, remark }: LogTableRow, side: readonly string[], room: number) => {
  // DOWN takes the place of the role.
  const troubles = cluster.troublesOf(node).filter((each) => each !== "DOWN")
  const links = brokenLinks(cluster, [node], () => side)
  if (room === 0) return []
  // The faults share a line rather than hide each other.
  if (troubles.length + links.length > room) return [[badgeOf(troubles), ...links]]
  const spans = [...troubles.map((each) => badgeOf([each])), ...links]
  if (remark !== undefined) spans.push(remark)
  return spans.slice(0, room).map((span) => [span])
}

const drawFields = (context: BoxContext, row: LogTableRow, side: readonly string[], { x, y, height }: Rect): void => {
  const { sheet, cluster } = context
  const { role, epoch, timer, remarks } = fields
  const isDown = cluster.troubleOf(row.node) === "DOWN"
  sheet.write(x, y, nameOf(context, row.node))
  sheet.line(x + role.offset, y, role.width, [isDown ? badgeOf(["DOWN"]) : row.role])
  sheet.line(x + epoch.offset, y, epoch.width, [], [row.epoch])
  if (row.votes !== undefined) sheet.line(x + timer.offset, y, timer.width, [row.votes])
  else if (row.timer !== undefined)
    sheet.marks.push({ kind: "meter", x: x + timer.offset, y, width: timer.width, height: 1, shares: [row.timer] })
  for (const [nth, line] of remarksOf(cluster, row, side, height - 1).entries())
    sheet.line(x + remarks.offset, y + 1 + nth, remarks.width, line)
}

// Clients

const maxClientWidth = 30

/** A client's name, its status, and the nodes that it cannot reach. If only one of the last two fits, that is the nodes. */
const spansOfClient = (
  context: BoxContext,
  { node, status }: LogTable["clients"][number],
  { rows }: LogTable,
  room: number,
) => {
  const { cluster } = context
  const name: TextSpan[] = [...nameOf(context, node), [" "]]
  const withStatus = [...name, cluster.troubleOf(node) === "DOWN" ? badgeOf(["DOWN"]) : status]
  const links = brokenLinks(cluster, [node], () => rows.map((row) => row.node))
  if (links.length === 0) return withStatus
  const withLinks: TextSpan[][] = [
    [...withStatus, [" "], ...links],
    [...name, ...links],
  ]
  return withLinks.find((spans) => formFor(spans, room) !== undefined) ?? withStatus
}

/** Draws the clients side by side. The wires are on the left, so the `caller` of a request comes first. */
const drawClients = (context: BoxContext, table: LogTable, caller: string | undefined, line: Rect): void => {
  const clients = table.clients.toSorted((a, b) => Number(b.node === caller) - Number(a.node === caller))
  const step = Math.min(maxClientWidth, Math.floor(line.width / clients.length))
  for (const [nth, client] of clients.entries()) {
    const rect = { ...line, x: line.x + nth * step, width: step - 1 }
    context.sheet.line(rect.x, rect.y, rect.width, spansOfClient(context, client, table, rect.width))
    addTarget(context, client.node, rect)
  }
}

// The table

/** The cells that the wires have on the left. */
const wireMargin = 3
/** Below this width, the entries go under the fields. */
const minWidthBeside = 56
/** Both shapes of a table: the lines of its headings, the least lines of a row, and the offset of a row's entries. */
const shapes = {
  beside: { headings: 1, minHeight: 1, entries: { x: widthOfFields, y: 0 } },
  stacked: { headings: 2, minHeight: 4, entries: { x: 2, y: 2 } },
}
/** The lines from one row to the next. From `spaced` on, the last of them is blank, and from `roomy` on, the last 2 usually are. */
const pitches = { spaced: 3, roomy: 5, most: 6 }

/** The number of lines that a table needs where its entries go under its fields. */
export const stackedHeightOf = ({ rows }: LogTable): number =>
  shapes.stacked.headings + (shapes.stacked.minHeight + 1) * rows.length + 1

/**
 * Divides `lines` among the rows. If there is room, each row is followed by a line that a partition can use, so that rows do not move when
 * one begins. Otherwise each partition takes an extra line.
 */
const spacingOf = (lines: number, rows: number, partitions: number) => {
  const pitch = Math.min(pitches.most, Math.floor((lines + 1) / rows))
  if (pitch >= pitches.spaced) return { pitch, height: pitch - 1, extraPerPartition: 0 }
  const height = Math.floor((lines - partitions) / rows)
  return { pitch: height, height, extraPerPartition: 1 }
}

/** The wires share one lane, so each node gets only the first of the hops to it. A triangle would look like the mark of the selection. */
const firstHopsTo = (places: ReadonlyMap<string, Place>, hops: readonly Hop[]): readonly Hop[] =>
  [...places.keys()]
    .map((node) => hops.find(({ from, to }) => to === node && places.has(from)))
    .filter((hop) => hop !== undefined)
    .map((hop) => ({ ...hop, arrowhead: "→" }))

/** Draws a table, or nothing if the area is too small for all its rows. */
export const drawLogs = (context: BoxContext, table: LogTable, area: Rect, hops: readonly Hop[]): void => {
  const { sheet, cluster } = context
  const x = area.x + wireMargin
  const width = area.width - wireMargin
  const isBeside = width >= minWidthBeside
  const { headings, minHeight, entries } = isBeside ? shapes.beside : shapes.stacked
  const sides = rowsBySide(table, cluster)
  const { pitch, height, extraPerPartition } = spacingOf(
    area.height - headings - 1,
    table.rows.length,
    sides.length - 1,
  )
  if (height < minHeight || width < widthOfFields) return

  const columns = columnsOf(table, width - entries.x)
  sheet.write(x + fields.role.offset, area.y, [["role      epoch timer", "dim"]])
  for (const { index, offset } of columns)
    sheet.write(x + entries.x + offset, area.y + headings - 1, [[`${index}`, "dim"]])

  const places = new Map<string, Place>()
  const connected = sidesOfTable(table, cluster)
  const drawNode = (row: LogTableRow, y: number) => {
    const side = connected.find((each) => each.includes(row.node)) ?? []
    const rect = { x, y, width, height }
    places.set(row.node, { column: 0, y, left: x, right: x + width })
    addTarget(context, row.node, rect)
    drawFields(context, row, side, isBeside ? rect : { ...rect, height: entries.y })
    const isDown = cluster.troubleOf(row.node) === "DOWN"
    sheet.dimmedIf(isDown, () => drawEntries(sheet, row, columns, { ...rect, x: x + entries.x, y: y + entries.y }))
  }
  let y = area.y + headings
  for (const [nth, side] of sides.entries()) {
    if (nth > 0) {
      y += extraPerPartition
      const line = isBeside && pitch >= pitches.roomy ? y - 2 : y - 1
      drawPartition(sheet, [
        [x, line],
        [x + width - 1, line],
      ])
    }
    for (const row of side) {
      drawNode(row, y)
      y += pitch
    }
  }

  const caller = table.clients.find(({ node }) => hops.some(({ from, to }) => from === node || to === node))?.node
  const clientLine = { x, y: Math.min(y, area.y + area.height - 1), width, height: 1 }
  drawClients(context, table, caller, clientLine)
  if (caller !== undefined) places.set(caller, { column: 0, y: clientLine.y, left: x, right: x + width })
  drawHops(sheet, firstHopsTo(places, hops), { places, gutter: wireMargin + 1, area })
}
