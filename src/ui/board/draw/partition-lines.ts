/** The one drawing of a partition: a dashed line between its sides, with a label. */
import { widthOf } from "#simulator/text"
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"
import { edgeOf, type PartitionLine, type SidedBox } from "./partitions.ts"

const label = " partition "
/** The label is centred on a short line, and starts this far into a longer one. */
const maxLabelIndent = 4

/** The longest horizontal part of a line that runs from left to right through corners. */
const longestLevelOf = (corners: readonly Point[]): Omit<Rect, "height"> => {
  let longest = { x: 0, y: 0, width: 0 }
  for (const [nth, [x, y]] of corners.entries()) {
    const next = corners[nth + 1]
    if (next !== undefined && next[0] - x + 1 > longest.width) longest = { x, y, width: next[0] - x + 1 }
  }
  return longest
}

const drawLine = (sheet: MarkSheet, corners: readonly Point[]): void =>
  void sheet.marks.push({ kind: "wire", path: cellsAlong(corners), colour: "bad", isDashed: true })

/** A line gets its label if that fits, and covers no text. */
const drawLabel = (sheet: MarkSheet, corners: readonly Point[]): void => {
  const { x, y, width } = longestLevelOf(corners)
  const left = x + Math.min(maxLabelIndent, Math.floor((width - widthOf(label)) / 2))
  const coversText = sheet.marks.some(
    (mark) => mark.kind === "text" && mark.y === y && mark.x < left + widthOf(label) && mark.x + mark.width > left,
  )
  if (left > x && !coversText) sheet.write(left, y, [[label, "bad", "chip"]])
}

/** Draws a line through corners, with its label. */
export const drawPartition = (sheet: MarkSheet, corners: readonly Point[]): void => {
  drawLine(sheet, corners)
  drawLabel(sheet, corners)
}

/** A column as it was drawn. */
export interface DrawnColumn extends Rect {
  readonly boxes: readonly SidedBox[]
  /** By side: the row of each line that crosses the column. */
  readonly lines: ReadonlyMap<number, number>
}

/** The row of a line in a column: the one that was left free for it, or else the edge behind which all its boxes are. */
const rowIn = ({ boxes, lines, y, height }: DrawnColumn, side: number): number | undefined => {
  if (lines.has(side)) return lines.get(side)
  const edge = edgeOf(boxes, side)
  if (boxes.length === 0 || edge === undefined) return undefined
  return edge === "top" ? y : y + height - 1
}

/** A line changes rows in the middle of a gutter. Beside the columns that it crosses, it runs to an edge, and so encloses a side. */
const cornersOf = (
  { side, first, last }: PartitionLine,
  columns: readonly DrawnColumn[],
  gutter: number,
): readonly Point[] => {
  const rows = columns.map((column) => rowIn(column, side))
  return columns.flatMap(({ x, width }, nth): Point[] => {
    const y = rows[nth]
    if (y === undefined) return []
    const left: Point = [rows[nth - 1] === undefined ? x : x - Math.ceil(gutter / 2), y]
    const right: Point = [rows[nth + 1] === undefined ? x + width - 1 : x + width + Math.floor(gutter / 2), y]
    if (nth === first - 1) return [right]
    if (nth === last + 1) return [left]
    return nth >= first && nth <= last ? [left, right] : []
  })
}

/** Draws lines across columns that are `gutter` cells apart. */
export const drawPartitions = (
  sheet: MarkSheet,
  lines: readonly PartitionLine[],
  columns: readonly DrawnColumn[],
  gutter: number,
): void => {
  const all = lines.map((line) => cornersOf(line, columns, gutter))
  // Two lines can share a row, so the labels come last.
  for (const corners of all) drawLine(sheet, corners)
  for (const corners of all) drawLabel(sheet, corners)
}
