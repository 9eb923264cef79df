/** Draws the ring of a card as SVG: the dial that boards use, and beside it the number of keys of each owner. */

import { sumAll } from "effect/Number"
import type { RingView } from "#simulator/run"
import { plural } from "#simulator/text"
import { clamp } from "#simulator/util"
import { layOutRing } from "#ui/board"
import { inkOf } from "#ui/diagrams"
import { renderBoard } from "../svg/board.ts"
import { cellHeight, cellWidth } from "../svg/glyphs.ts"
import { type Drawing, labelOf, markup, pinOf, pinSize } from "./drawing.ts"

const tableWidth = 120
const rowGap = 5
/** The height of the dial, in cells. */
const [minRows, maxRows] = [11, 20]

export const drawRing = (drawing: Drawing, ring: RingView, height: number): void => {
  const top = drawing.title(ring.title)
  const rows = clamp(Math.floor(Math.min(height - top, drawing.width - tableWidth) / cellHeight), minRows, maxRows)
  const size = 2 * rows * cellWidth
  const left = Math.max(0, (drawing.width - tableWidth - size) / 2)
  const dial = renderBoard(layOutRing(ring, { x: 0, y: 0, width: 2 * rows, height: rows }))
  drawing.add(markup`<g class="board" transform="translate(${left} ${top})">${dial}</g>`)
  drawing.reserve({ x: left, y: top, width: size, height: size })
  const labels = ring.owners.map(({ name, count }, nth) =>
    labelOf(`${name} ${plural(count, "key")}`, { ink: inkOf(nth), isBold: true }, tableWidth - pinSize - 8),
  )
  let y = top + Math.max(0, (size - sumAll(labels.map((label) => label.height + rowGap))) / 2)
  for (const [nth, label] of labels.entries()) {
    const step = ring.owners[nth]?.step
    drawing.write(label, left + size + 4, y)
    if (step !== undefined) drawing.write(pinOf(step), left + size + label.width + 8, y - 1)
    y += label.height + rowGap
  }
}
