/** Draws one frame of the board as SVG. It is the only part of a page that uses the terminal's grid of characters. */
import type { Film } from "#ui/film"
import { Canvas } from "#ui/terminal"
import { marksOf, renderMarks } from "../svg/cells.ts"
import { cellHeight, cellWidth } from "../svg/glyphs.ts"

/** A size in terminal cells. */
export interface Grid {
  readonly width: number
  readonly height: number
}

/** The `<svg>` element of the board at a time in microseconds. `selected` is the id of a node. */
export const renderCluster = (film: Film, at: number, { width, height }: Grid, selected?: string): string => {
  const canvas = new Canvas(width, height)
  film.paint(canvas, at, selected)
  return `<svg role="img" aria-label="The nodes of the cluster, their data and their messages" viewBox="0 0 ${width * cellWidth} ${height * cellHeight}">${renderMarks(marksOf(canvas))}</svg>`
}
