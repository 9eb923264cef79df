/**
 * A grid on a phone: a column for each region, and a row for each tier. Each target is at least 2 lines high, for a finger. It has no
 * room for wires.
 */
import type { Box } from "#simulator/kit"
import type { RunBoard } from "../observe/fold.ts"
import { badgeOf, colourOf } from "./badges.ts"
import { frameOf } from "./box.ts"
import { titleLift } from "./columns.ts"
import { addTarget, type BoxContext } from "./context.ts"
import { drawLine, isReplica, lineOf, rowsInBox } from "./grid-boxes.ts"
import { drawBareLabels, drawBorderLabels, troublesIn } from "./grid-labels.ts"
import { cellsAlong, type MarkSheet, type Rect } from "./marks.ts"

/** The regions that would make the columns narrower than this continue below the others. */
const minColumnWidth = 11
const lines = { region: 3, finger: 2 }

const insideOf = (cell: Rect): Rect => ({ ...cell, x: cell.x + 1, width: cell.width - 2 })

/** The heading of a column, which is the target for its whole region. */
const drawRegion = ({ sheet, cluster }: BoxContext, region: string, cell: Rect): void => {
  const troubles = troublesIn(cluster, region)
  const [worst] = troubles
  const colour = worst === undefined ? "accent" : colourOf(worst)
  const { x, y, width } = insideOf(cell)
  sheet.marks.push({ kind: "frame", ...cell, colour, line: "thick" })
  sheet.line(x, y, width, [[region, worst === undefined ? "strong" : colour, "bold"]])
  sheet.line(x, y + 1, width, [worst === undefined ? [["whole region", "region"], "dim"] : badgeOf(troubles)])
  sheet.targets.push({ ...cell, node: region })
}

/** Whether each row of a box needs a target of its own. */
const hasNodeRows = ({ rows }: Box): boolean =>
  rows.some(isReplica) || new Set(rows.flatMap(({ node }) => node ?? [])).size > 1

/** It does not depend on what the boxes hold at the moment, so that the tiers below stay in place. */
const heightOf = (boxes: readonly Box[], isBare: boolean): number => {
  if (!boxes.some(hasNodeRows)) return isBare ? rowsInBox : 1 + rowsInBox
  return 1 + lines.finger * Math.max(rowsInBox, ...boxes.map(({ rows }) => rows.length))
}

/** Draws a box. That of the first tier has no border, and leaves the troubles of its `region` to the heading. */
const drawBox = (context: BoxContext, box: Box, cell: Rect, region: string | undefined): void => {
  const { sheet, cluster } = context
  const inner = insideOf(cell)
  const last = cell.height - 1
  const step = hasNodeRows(box) ? lines.finger : 1
  const first = region === undefined ? 1 : 0
  const rows = box.rows.map((row, nth) => ({ row, at: first + step * nth })).filter(({ at }) => at <= last)
  const isFull = rows.at(-1)?.at === last
  if (region === undefined) {
    sheet.marks.push(frameOf(context, box, cell))
    drawBorderLabels(context, box, lineOf(inner, 0), isFull ? undefined : lineOf(inner, last))
  } else if (drawBareLabels(context, box, region, lineOf(inner, last)) && isFull) rows.pop()

  // The targets of single lines are too low, so they are replaced.
  const earlierTargets = sheet.targets.length
  for (const { row, at } of rows) drawLine(context, row, lineOf(inner, at))
  sheet.targets.length = earlierTargets
  addTarget(context, cluster.nodesOf(box)[0], cell)
  if (step === 1) return
  for (const { row, at } of rows) addTarget(context, row.node, { ...cell, y: cell.y + at - 0.5, height: step })
}

/** Draws a grid from the top of an area, which it exceeds if it must. Returns the next free row. */
export const drawNarrowGrid = (sheet: MarkSheet, board: RunBoard, area: Rect): number => {
  const { cluster, model } = board
  const { regions = [], columns: tiers } = model
  const context = { sheet, cluster, selected: undefined }
  const across = Math.max(1, Math.min(regions.length, Math.floor((area.width + 1) / (minColumnWidth + 1))))
  const width = Math.floor((area.width + 1) / across) - 1
  let { y } = area
  for (let start = 0; start < regions.length; start += across) {
    const band = regions.slice(start, start + across)
    const drawAcross = (height: number, draw: (region: string, cell: Rect) => void) => {
      for (const [nth, region] of band.entries()) {
        const x = area.x + nth * (width + 1)
        draw(region, { x, y, width, height })
        if (nth > 0 && cluster.reachability.areRegionsApart(band[nth - 1] ?? region, region)) {
          const path = cellsAlong([
            [x - 1, y],
            [x - 1, y + height - 1],
          ])
          sheet.marks.push({ kind: "wire", path, colour: "bad", isDashed: true })
        }
      }
      y += height
    }
    drawAcross(lines.region, (region, cell) => drawRegion(context, region, cell))
    for (const [tier, { title, boxes = [] }] of tiers.entries()) {
      sheet.line(area.x, y++ - titleLift, area.width, [[title, "accent", "bold"]])
      drawAcross(heightOf(boxes, tier === 0), (region, cell) => {
        const box = boxes[regions.indexOf(region)]
        if (box !== undefined) drawBox(context, box, cell, tier === 0 ? region : undefined)
      })
    }
  }
  return y
}
