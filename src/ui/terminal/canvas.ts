/**
 * The canvas: a grid of cells, each with the code of a glyph and a style, and the drawing primitives for pictures. All drawing is clipped,
 * including by the enclosing canvases of `within`, so a view cannot overwrite its neighbour. Coordinates are in cells from the
 * canvas's top left corner.
 */

import { cellsOf, widthOf } from "#simulator/text"
import type { Rect } from "#ui/board"
import { type ColourLevel, hasBackgrounds } from "./ansi.ts"
import { codeOf, covered, glyphOf, glyphs } from "./glyphs.ts"
import { type Style, type StyleId, showsOnBlank, styleId } from "./theme.ts"

export type { Rect }

export type Size = Pick<Rect, "width" | "height">

/** The cells, shared by a canvas and all canvases within it. */
interface Grid {
  readonly width: number
  readonly height: number
  readonly level: ColourLevel
  readonly codes: Uint32Array
  readonly styles: Uint16Array
}

/** A canvas's origin and clipping rectangle in its grid. */
interface GridPlace {
  readonly grid: Grid
  readonly x: number
  readonly y: number
  readonly left: number
  readonly top: number
  readonly right: number
  readonly bottom: number
}

const space = 0x20

const ellipsis = codeOf(glyphs.ellipsis)

/** Resets the style of a blank if it is invisible, so that identical-looking blanks cause no terminal output. */
const shownStyle = (code: number, style: number): number => (code === space && !showsOnBlank(style) ? 0 : style)

const controls = /[\p{Cc}\p{Bidi_Control}]/gu

/** Returns the width of text, in columns. */
export const columnsOf = (text: string): number => widthOf(text.replace(controls, ""))

/** The cells in which a canvas shows text. */
const shownCells = (text: string): readonly string[] => cellsOf(text.replace(controls, ""))

/** Returns text as a canvas would show it. */
export const printable = (text: string): string => (/^[ -~]*$/.test(text) ? text : shownCells(text).join(""))

/** The code of a text's first glyph, for one cell. */
const narrowCodeOf = (text: string): number => {
  const [glyph = " ", next] = shownCells(text)
  return codeOf(next === "" ? "?" : glyph)
}

/** Blanks a wide character that lies across the left edge of the cell `at`, because half of one cannot be shown. */
const separateAt = ({ codes }: Grid, at: number): void => {
  if (codes[at] !== covered) return
  let [from, to] = [at, at]
  while (codes[from] === covered) from--
  while (codes[to] === covered) to++
  codes.fill(space, from, to)
}

const whole = (width: number, height: number, level: ColourLevel = "truecolor"): GridPlace => ({
  grid: {
    width,
    height,
    level,
    codes: new Uint32Array(width * height).fill(space),
    styles: new Uint16Array(width * height),
  },
  x: 0,
  y: 0,
  left: 0,
  top: 0,
  right: width,
  bottom: height,
})

export class Canvas {
  /** The size in cells, including any part that an enclosing canvas clips. */
  readonly width: number
  readonly height: number
  readonly #place: GridPlace

  constructor(width: number, height: number, place: GridPlace = whole(width, height)) {
    this.width = width
    this.height = height
    this.#place = place
  }

  /** Creates a canvas for a terminal's colour depth. Painters use letters and patterns in place of the colours that it lacks. */
  static withColours(width: number, height: number, level: ColourLevel): Canvas {
    return new Canvas(width, height, whole(width, height, level))
  }

  get isColourless(): boolean {
    return this.#place.grid.level === "none"
  }

  get hasBackgrounds(): boolean {
    return hasBackgrounds(this.#place.grid.level)
  }

  /** The codes of the whole grid, row by row. */
  get codes(): Uint32Array {
    return this.#place.grid.codes
  }

  /** The styles of the whole grid, row by row. */
  get styles(): Uint16Array {
    return this.#place.grid.styles
  }

  /** Returns a sub-canvas that paints into the same cells. */
  within(rect: Rect): Canvas {
    const { grid, x, y, left, top, right, bottom } = this.#place
    const width = Math.max(0, rect.width)
    const height = Math.max(0, rect.height)
    return new Canvas(width, height, {
      grid,
      x: x + rect.x,
      y: y + rect.y,
      left: Math.max(left, x + rect.x),
      top: Math.max(top, y + rect.y),
      right: Math.min(right, x + rect.x + width),
      bottom: Math.min(bottom, y + rect.y + height),
    })
  }

  /** Paints the first glyph of a string. */
  put(x: number, y: number, glyph: string, style: Style = "plain"): void {
    this.#set(x, y, narrowCodeOf(glyph), styleId(style))
  }

  /** Replaces the style of every cell, as a function of its current style and position. */
  restyle(change: (look: StyleId, x: number, y: number) => StyleId): void {
    const { grid, x, y, left, top, right, bottom } = this.#place
    for (let row = top; row < bottom; row++) {
      for (let column = left; column < right; column++) {
        const at = row * grid.width + column
        const next = change(grid.styles[at] ?? 0, column - x, row - y)
        grid.styles[at] = shownStyle(grid.codes[at] ?? space, next)
      }
    }
  }

  fill(rect: Rect, glyph: string, style: Style = "plain"): void {
    const { grid, x, y, left, top, right, bottom } = this.#place
    const code = narrowCodeOf(glyph)
    const id = shownStyle(code, styleId(style))
    const from = Math.max(left, x + rect.x)
    const to = Math.min(right, x + rect.x + rect.width)
    const end = Math.min(bottom, y + rect.y + rect.height)
    if (from >= to) return
    for (let row = Math.max(top, y + rect.y); row < end; row++) {
      separateAt(grid, row * grid.width + from)
      separateAt(grid, row * grid.width + to)
      grid.codes.fill(code, row * grid.width + from, row * grid.width + to)
      grid.styles.fill(id, row * grid.width + from, row * grid.width + to)
    }
  }

  /** Paints text from `x`, truncated with `…` at `width` columns or at the canvas's edge. Returns the columns used. */
  text(x: number, y: number, text: string, style: Style = "plain", width = Number.POSITIVE_INFINITY): number {
    return this.#write(x, y, text, styleId(style), Math.min(width, this.width - x))
  }

  /** Returns the rows as plain text, without trailing blanks. */
  toString(): string {
    const { grid, x, y } = this.#place
    const codeAt = (column: number, row: number) =>
      (column >= 0 && column < grid.width ? grid.codes[row * grid.width + column] : undefined) ?? space
    const lineOf = (row: number) =>
      Array.from({ length: this.width }, (_, nth) => glyphOf(codeAt(x + nth, row))).join("")
    return Array.from({ length: this.height }, (_, nth) => lineOf(y + nth).trimEnd()).join("\n")
  }

  /** Paints a glyph that is `columns` wide. One that would be clipped in half is left out. */
  #set(x: number, y: number, code: number, style: number, columns = 1): void {
    const { grid, left, top, right, bottom } = this.#place
    const column = this.#place.x + x
    const row = this.#place.y + y
    if (column < left || column + columns > right || row < top || row >= bottom) return
    const at = row * grid.width + column
    separateAt(grid, at)
    separateAt(grid, at + columns)
    for (let nth = 0; nth < columns; nth++) {
      grid.codes[at + nth] = nth === 0 ? code : covered
      grid.styles[at + nth] = shownStyle(code, style)
    }
  }

  /** Writes text into at most `room` cells. If it is truncated, the last cell is an ellipsis. */
  #write(x: number, y: number, text: string, style: number, room: number): number {
    if (room <= 0) return 0
    const cells = shownCells(text)
    for (let at = 0; at < Math.min(room, cells.length); ) {
      let end = at + 1
      while (cells[end] === "") end++
      if (end <= room) this.#set(x + at, y, codeOf(cells[at] as string), style, end - at)
      at = end
    }
    if (cells.length > room) this.#set(x + room - 1, y, ellipsis, style)
    return Math.min(room, cells.length)
  }
}
