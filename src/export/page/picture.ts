
import type { Film, Shot } from "#ui/stage"
import { Canvas } from "#ui/terminal"
import { drawn, drawnFloat, marksOf, placeOf } from "../svg/cells.ts"
import { cellHeight, cellWidth } from "../svg/glyphs.ts"

/** A size in terminal cells. */
export interface Size {
  readonly columns: number
  readonly rows: number
}

/** The maximum number of rows. A phone gets more, because its rows are shorter. */
const most = { wide: 31, narrow: 34 }
/** A figure with fewer columns than this uses the phone layout. */
const narrow = 70

/** The size of a film's figure at a given width. */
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
