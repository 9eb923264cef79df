/** A frame of a film as a page shows it: what stands, and what moves, which is most of what is new from frame to frame. */

import type { Film, Shot } from "#ui/stage"
import { Canvas } from "#ui/terminal"
import { drawn, drawnFloat, marksOf, placeOf } from "../picture/marks.ts"
import { cellHeight, cellWidth } from "../picture/shapes.ts"

/** In cells. */
export interface Size {
  readonly columns: number
  readonly rows: number
}

/** The most rows: on a phone they are short. */
const most = { wide: 31, narrow: 34 }
/** Fewer columns than this are those of a phone. */
const narrow = 70

/** How large the picture of a film is that is so many columns wide. */
export const sizeOf = (film: Film, columns: number): Size => ({
  columns,
  rows: film.rowsIn(columns, columns < narrow ? most.narrow : most.wide),
})

export const viewBox = ({ columns, rows }: Size): string => `0 0 ${columns * cellWidth} ${rows * cellHeight}`

export const pictured = (
  film: Film,
  shot: Shot,
  { columns, rows }: Size,
  selected?: number,
): readonly [standing: string, moving: string] => {
  const canvas = Canvas.floating(columns, rows)
  film.paint(canvas, shot, selected)
  return [
    drawn(marksOf(canvas)),
    canvas.floats.map((float) => drawnFloat(float, `transform="translate(${placeOf(float).join(" ")})"`)).join(""),
  ]
}
