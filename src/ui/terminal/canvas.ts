/**
 * The canvas: a grid of cells, each with a code point and a style, and the drawing primitives for pictures. All drawing is clipped,
 * including by the enclosing canvases of `within`, so a view cannot overwrite its neighbour. Coordinates are in cells from the
 * canvas's top left corner.
 */

import type { Rect } from "#ui/board"
import { type ColourLevel, hasBackgrounds } from "./ansi.ts"
import { cellOf, glyphs } from "./glyphs.ts"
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

/** Zero-width characters: controls, format characters and combining marks. */
const zeroWidth = /[\p{Cc}\p{Cf}\p{Mn}\p{Me}]/u

const codeOf = (glyph: string): number => cellOf(glyph.codePointAt(0) ?? space)

const ellipsis = codeOf(glyphs.ellipsis)

/** Resets the style of a blank if it is invisible, so that identical-looking blanks cause no terminal output. */
const shownStyle = (code: number, style: number): number => (code === space && !showsOnBlank(style) ? 0 : style)

const isPlain = (code: number): boolean => code >= space && code < 0x7f

/** Whether a code point has zero width. The first two tests avoid the regular expression for common characters. */
const isZeroWidth = (code: number): boolean =>
  !isPlain(code) && cellOf(code) !== code && zeroWidth.test(String.fromCodePoint(code))

/** Returns the width of text, in columns. */
export const columnsOf = (text: string): number => {
  let columns = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.codePointAt(at) ?? space
    if (code > 0xffff) at++
    if (!isZeroWidth(code)) columns++
  }
  return columns
}

/** Returns text as a canvas would show it, with one character for each of its `columnsOf`. */
export const printable = (text: string): string =>
  text.replace(/[^ -~]/gu, (glyph) =>
    isZeroWidth(glyph.codePointAt(0) ?? 0) ? "" : String.fromCharCode(codeOf(glyph)),
  )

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

  /** The code points of the whole grid, row by row. */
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
    this.#set(x, y, codeOf(glyph), styleId(style))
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
    const code = codeOf(glyph)
    const id = shownStyle(code, styleId(style))
    const from = Math.max(left, x + rect.x)
    const to = Math.min(right, x + rect.x + rect.width)
    const end = Math.min(bottom, y + rect.y + rect.height)
    if (from >= to) return
    for (let row = Math.max(top, y + rect.y); row < end; row++) {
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
      (column >= 0 && column < grid.width && grid.codes[row * grid.width + column]) || space
    const lineOf = (row: number) =>
      String.fromCodePoint(...Array.from({ length: this.width }, (_, nth) => codeAt(x + nth, row)))
    return Array.from({ length: this.height }, (_, nth) => lineOf(y + nth).trimEnd()).join("\n")
  }

  #set(x: number, y: number, code: number, style: number): void {
    const place = this.#place
    const column = place.x + x
    const row = place.y + y
    if (column < place.left || column >= place.right || row < place.top || row >= place.bottom) return
    const at = row * place.grid.width + column
    place.grid.codes[at] = code
    place.grid.styles[at] = shownStyle(code, style)
  }

  /** Writes text into at most `room` cells. If it is truncated, the last cell is an ellipsis. */
  #write(x: number, y: number, text: string, style: number, room: number): number {
    if (room <= 0) return 0
    let columns = 0
    for (let at = 0; at < text.length; at++) {
      const code = text.codePointAt(at) ?? space
      if (code > 0xffff) at++
      if (isZeroWidth(code)) continue
      if (columns === room) {
        this.#set(x + columns - 1, y, ellipsis, style)
        return columns
      }
      this.#set(x + columns, y, isPlain(code) ? code : cellOf(code), style)
      columns++
    }
    return columns
  }
}
