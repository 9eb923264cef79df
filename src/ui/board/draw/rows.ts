/** The rows of a box. Each is a line of text, a list of other rows, upright bars, or cells. */
import type { BoardRow, ColouredShare, TextSpan } from "#simulator/kit"
import { wrap } from "#simulator/text"
import { badgeOf } from "./badges.ts"
import { drawCells, drawLatest } from "./cells.ts"
import { addTarget, type BoxContext, cursor, isSelected } from "./context.ts"
import { atMostLines, formFor, type MarkSheet, type Rect, shortened, widthOfSpans } from "./marks.ts"

/** A row, and the number of lines that it gets. */
export interface SizedRow {
  readonly row: BoardRow
  readonly height: number
}

export const drawRow = (context: BoxContext, row: BoardRow, rect: Rect): void => {
  addTarget(context, row.node, rect)
  if (row.order === "latest") drawLatest(context, row, rect)
  else if (row.cells !== undefined) drawCells(context, row, rect)
  else if (row.list !== undefined) drawList(context, row, rect)
  else if (row.levels !== undefined) drawLevels(context.sheet, row.levels, rect)
  else drawText(context, row, rect)
}

/** The items for each line of a pile, or of the fullest pile in a list. There, a pile can count only on the lines that no other row wants. */
export const densityOf = ({ row: { isPile, cells = [], list = [] }, height }: SizedRow): number => {
  if (isPile) return cells.length / height
  const shortage = Math.max(0, list.reduce((sum, { lines = 1 }) => sum + lines, 0) - height)
  return Math.max(0, ...list.map((row) => densityOf({ row, height: Math.max(1, (row.lines ?? 1) - shortage) })))
}

/** If there are more bars than columns, an even sample of them is drawn. */
const drawLevels = (sheet: MarkSheet, levels: readonly ColouredShare[], { x, y, width, height }: Rect): void => {
  const stride = Math.ceil(levels.length / width)
  const sample = levels.filter((_, index) => index % stride === 0)
  for (const [nth, share] of sample.entries())
    sheet.marks.push({ kind: "level", x: x + nth, y, width: 1, height, share })
}

// Text

/** In characters: the gap before wrapped text, and the least width of that text. */
const wrapping = { gap: 2, minWidth: 5 }
/** The text beside a meter leaves it the first of these widths if it can, and otherwise the second. */
const meterWidths = { usual: 5, least: 2 }

/** The lines of a row's right part, beside its left part. Only a single plain text wraps, and anything else counts as one line. */
const wrappedLinesOf = ({ left = [], right = [] }: BoardRow, width: number): readonly string[] => {
  const text = right[0]?.[0]
  const room = width - widthOfSpans(left, 0) - wrapping.gap
  return typeof text === "string" && right.length === 1 && room >= wrapping.minWidth ? wrap(text, room) : [""]
}

/** The name of the selected node replaces the left part of its row. If that starts with the name, the rest of it stays. */
const leftPartOf = (context: BoxContext, { node, left = [] }: BoardRow): readonly TextSpan[] => {
  if (!isSelected(context, node)) return left
  const name: TextSpan = [[`${cursor}${node}`, `${cursor}${node}`, node], "strong", "bold"]
  return left[0]?.[0] === node ? [name, ...left.slice(1)] : [name]
}

/** Draws a meter between the two parts of a row. Returns false if the row has none, or no room for it. */
const drawMeter = (sheet: MarkSheet, { left = [], right = [], meter }: BoardRow, { x, y, width }: Rect): boolean => {
  if (meter === undefined) return false
  const spans = [...left, ...right]
  const form = formFor(spans, width - meterWidths.usual) ?? formFor(spans, width - meterWidths.least)
  if (form === undefined) return false
  const before = widthOfSpans(left, form)
  const after = widthOfSpans(right, form)
  sheet.write(x, y, left, form)
  sheet.marks.push({ kind: "meter", x: x + before, y, width: width - before - after, height: 1, shares: meter })
  sheet.write(x + width - after, y, right, form)
  return true
}

const drawText = (context: BoxContext, row: BoardRow, rect: Rect): void => {
  const { sheet, cluster } = context
  const { x, y, width, height } = rect
  const troubles = row.node === undefined ? [] : cluster.troublesOf(row.node)
  const left = leftPartOf(context, row)
  // The badge of a node in trouble replaces its meter and its right part.
  if (troubles.length === 0 && drawMeter(sheet, { ...row, left }, rect)) return
  const right = troubles.length === 0 ? row.right : [badgeOf(troubles)]
  const lines = height > 1 ? wrappedLinesOf(row, width) : []
  if (lines.length <= 1) {
    sheet.line(x, y, width, left, right)
    return
  }
  const indent = widthOfSpans(left, 0) + wrapping.gap
  const [, colour = "plain"] = right?.[0] ?? []
  sheet.write(x, y, left)
  for (const [nth, text] of atMostLines(lines, height).entries())
    sheet.line(x + indent, y + nth, width - indent, [[shortened(text, width - indent, false), colour]])
}

// Lists

/** A list with fewer lines than this has none to spare for the count of its hidden rows. Its box shows that count. */
const minCountedLines = 3

/** A row that may be dropped is not missed, so no count includes it. */
const isEssential = ({ drop = 0 }: BoardRow): boolean => drop === 0

/** The number of rows that the short lists of a box hide. */
export const hiddenRowsOf = (rows: readonly SizedRow[]): number =>
  rows
    .filter(({ row, height }) => !row.isUncounted && height < minCountedLines)
    .flatMap(({ row: { list = [] }, height }) => list.slice(height).filter(isEssential)).length

/** Adds a line that counts each jump in the positions of some rows. */
const withGaps = (rows: readonly BoardRow[]): readonly BoardRow[] =>
  rows.flatMap((row, nth): BoardRow[] => {
    const previous = rows[nth - 1]?.position
    if (previous === undefined || row.position === undefined) return [row]
    const gap = Math.abs(row.position - previous) - 1
    return gap > 0 ? [{ left: [[[`… ${gap} not shown`, `… ${gap} more`, "…"], "dim"]] }, row] : [row]
  })

/** The most rows that fit in `room` lines together with their gaps, in their own order. Pinned and selected rows are the last to go. */
const rowsThatFit = (context: BoxContext, rows: readonly BoardRow[], room: number): readonly BoardRow[] => {
  const isPreferred = ({ isPinned, node }: BoardRow) => isPinned === true || isSelected(context, node)
  const chosen = [...rows.filter(isPreferred), ...rows.filter((row) => !isPreferred(row))].slice(0, room)
  const lines = () => withGaps(rows.filter((row) => chosen.includes(row)))
  while (chosen.length > 1 && lines().length > room) chosen.pop()
  return lines()
}

/** The lines that a row of a list can fill. */
const wantedHeightOf = (row: BoardRow, width: number): number => {
  const { lines = 1, cells } = row
  return cells === undefined ? Math.min(lines, wrappedLinesOf(row, width).length) : lines
}

const drawList = (context: BoxContext, { list = [], isUncounted }: BoardRow, rect: Rect): void => {
  const { x, width, height } = rect
  const rows = list.filter((row, nth) => isEssential(row) || nth < height)
  const hasCount = rows.length > height && height >= minCountedLines && !isUncounted
  const room = hasCount ? height - 1 : height
  let { y } = rect
  // Each row gets 1 line, and the first rows that want more share the spare lines.
  let spare = Math.max(0, height - rows.length)
  for (const row of rowsThatFit(context, rows, room)) {
    const extra = Math.min(spare, wantedHeightOf(row, width) - 1)
    drawRow(context, row, { x, y, width, height: 1 + extra })
    spare -= extra
    y += 1 + extra
  }
  const hidden = rows.length - room
  if (hasCount) context.sheet.line(x, y, width, [[[`+${hidden} more`, `+${hidden}`], "dim"]])
}
