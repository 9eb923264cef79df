/** The box in one cell of a grid. */
import type { BoardRow, Box, TextSpan } from "#simulator/kit"
import { colourOf } from "./badges.ts"
import { frameOf } from "./box.ts"
import { addTarget, type BoxContext } from "./context.ts"
import { drawBareLabels, drawBorderLabels, drawRegionName } from "./grid-labels.ts"
import type { Rect } from "./marks.ts"
import { drawRow } from "./rows.ts"

/** The rows that a box of a grid may have. */
export const rowsInBox = 3

/** Whether a row is a label with its latest items. Wires copy those items to other rows of its column. */
export const isReplica = ({ order, left }: BoardRow): boolean => order === "latest" && left !== undefined

/** Draws one line of a box, and returns the cells that its text covers. */
export const drawLine = (context: BoxContext, { node, ...row }: BoardRow, line: Rect) => {
  const { sheet, cluster } = context
  // The border has the badge, so the row is drawn without its node. The label of a replica gets the colour of that badge, or fades if it is down.
  const trouble = node === undefined ? undefined : cluster.troubleOf(node)
  const isDimmed = trouble === "DOWN" || trouble === "ISOLATED"
  const { left = [] } = row
  const label =
    trouble && trouble !== "DOWN" && isReplica(row)
      ? left.map(([text]): TextSpan => [text, colourOf(trouble), "bold"])
      : left
  const earlierMarks = sheet.marks.length
  sheet.dimmedIf(isDimmed, () => drawRow(context, { ...row, left: label }, line))
  if (node !== undefined) sheet.targets.push({ ...line, node })
  const ends = sheet.marks
    .slice(earlierMarks)
    .filter((mark) => mark.kind !== "wire")
    .map((mark) => mark.x + mark.width)
  return { node, isDimmed, y: line.y, left: line.x, right: Math.max(line.x, ...ends) }
}

export const lineOf = (rect: Rect, nth: number): Rect => ({ ...rect, y: rect.y + nth, height: 1 })

/** The sides of the border lie in the gutters, and wires end at them. */
const drawFramed = (context: BoxContext, box: Box, cell: Rect) => {
  const { sheet } = context
  // The wire between replicas needs a lane of its own.
  const inner = { ...cell, width: box.rows.some(isReplica) ? cell.width - 1 : cell.width }
  const last = cell.height - 1
  sheet.marks.push(frameOf(context, box, { ...inner, x: inner.x - 1, width: inner.width + 2 }))
  // Text can interrupt the lower border, but a meter would replace it.
  const rows = box.rows.slice(0, box.rows[last - 1]?.meter === undefined ? last : last - 1)
  drawBorderLabels(context, box, lineOf(inner, 0), rows.length < last ? lineOf(inner, last) : undefined)
  const lines = rows.map((row, nth) => drawLine(context, row, lineOf(inner, 1 + nth)))
  const right = inner.x + inner.width
  const onBorder = lines[last - 1]
  if (onBorder !== undefined && onBorder.right < right) sheet.write(onBorder.right, onBorder.y, [[" "]])
  return lines.map((line) => ({ ...line, right }))
}

/** Text may take the cell of the missing border. A line without a wire may also take the next one. */
const drawBare = (context: BoxContext, box: Box, cell: Rect, region: string) => {
  const last = cell.height - 1
  const wide = { ...cell, width: cell.width + 2 }
  drawRegionName(context, region, lineOf(wide, 0))
  const hasLabels = drawBareLabels(context, box, region, lineOf(wide, last))
  return box.rows
    .slice(0, hasLabels ? last - 1 : last)
    .map((row, nth) => drawLine(context, row, lineOf({ ...cell, width: cell.width + 1 }, 1 + nth)))
}

/** Draws a box, and returns the line of each node. In the first column, the name of the `region` takes the place of a border. */
export const drawCell = (context: BoxContext, box: Box, cell: Rect, region: string | undefined) => {
  const nodes = context.cluster.nodesOf(box)
  addTarget(context, nodes[0], { ...cell, width: cell.width + 2 })
  const lines = region === undefined ? drawFramed(context, box, cell) : drawBare(context, box, cell, region)
  return nodes.flatMap((id) => {
    // A node without a row of its own has the first one. A node whose row does not fit has none.
    const hasOwnRow = box.rows.some(({ node }) => node === id)
    const line = hasOwnRow ? lines.find(({ node }) => node === id) : lines[0]
    return line === undefined ? [] : [{ ...line, id }]
  })
}
