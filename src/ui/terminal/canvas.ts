/**
 * The canvas: a grid of cells, each with a code point and a style, and the drawing primitives for panels. All drawing is clipped,
 * including by the enclosing canvases of `within`, so a panel cannot overwrite its neighbour. Coordinates are in cells from the
 * canvas's top left corner.
 */

import type { Rect } from "#board"
import { deepEqual } from "../deep-equal.ts"
import { type ColourLevel, hasBackgrounds } from "./ansi.ts"
import { cellOf, glyphs } from "./glyphs.ts"
import { type Style, type StyleId, showsOnBlank, styleId } from "./theme.ts"

export type { Rect }

export type Size = Pick<Rect, "width" | "height">

/** The labels and style of a box's border: `╭ nodes ────── term 7 ╮`. */
export interface BoxBorder {
  readonly title?: string | undefined
  readonly titleStyle?: Style | undefined
  /** A label on the right. It is dropped first when space is short. */
  readonly badge?: string | undefined
  readonly badgeStyle?: Style | undefined
  readonly focused?: boolean | undefined
  /** Overrides the style that `focused` selects. */
  readonly style?: Style | undefined
}

/** A segment of a bar, as a fraction (0 to 1) of the bar's width. */
export interface BarSegment {
  readonly share: number
  readonly style: Style
}

/** The cells, shared by a canvas and all canvases within it. */
interface Grid extends Cells {
  readonly height: number
  readonly level: ColourLevel
  /** The paint cache, keyed by the first cell of each area. */
  readonly paintCache: Map<number, CachedPaint>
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

/** A badge is omitted instead of being truncated to fewer columns than this. */
const minBadgeWidth = 4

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

const whole = (width: number, height: number, level: ColourLevel = "truecolor"): GridPlace => ({
  grid: {
    width,
    height,
    level,
    codes: new Uint32Array(width * height).fill(space),
    styles: new Uint16Array(width * height),
    paintCache: new Map(),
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

  /**
   * Calls `painting` on this canvas, which must be empty, or copies the cached cells if this area last showed an equal value.
   * `painting` must be pure, and the value must not be mutated afterwards.
   */
  paintCached<Of>(painting: (canvas: Canvas, of: Of) => void, of: Of): void {
    const { grid, left, top, right, bottom } = this.#place
    const at = top * grid.width + left
    const what = [painting, this.width, this.height, this.#place, of]
    let print = grid.paintCache.get(at)
    if (print?.shows(what) === true) {
      print.put(grid, at)
      return
    }
    const [width, height] = [right - left, bottom - top]
    if (width <= 0 || height <= 0) return
    painting(this, of)
    if (print?.width !== width || print.height !== height) {
      print = new CachedPaint(width, height)
      grid.paintCache.set(at, print)
    }
    print.take(what, grid, at)
  }

  /** Clears the canvas, or a rectangle of it. */
  clear(rect: Rect = { x: 0, y: 0, width: this.width, height: this.height }): void {
    this.fill(rect, " ", "plain")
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

  /** Paints right-aligned text that ends before column `end`, truncated with `…` at `width` columns. Returns the columns used. */
  right(end: number, y: number, text: string, style: Style = "plain", width = end): number {
    const columns = Math.max(0, Math.min(width, columnsOf(text)))
    return this.#write(end - columns, y, text, styleId(style), columns)
  }

  /** Paints a border with a title and a badge. Returns the inner canvas. */
  box(rect: Rect, frame: BoxBorder = {}): Canvas {
    const inside = this.within({ x: rect.x + 1, y: rect.y + 1, width: rect.width - 2, height: rect.height - 2 })
    if (rect.width < 2 || rect.height < 2) return inside
    const border = frame.style ?? (frame.focused === true ? "focus" : "border")
    const box = this.within(rect)
    const right = rect.width - 1
    const bottom = rect.height - 1
    for (const y of [0, bottom]) box.fill({ x: 1, y, width: right - 1, height: 1 }, "─", border)
    for (const x of [0, right]) box.fill({ x, y: 1, width: 1, height: bottom - 1 }, "│", border)
    box.put(0, 0, "╭", border)
    box.put(right, 0, "╮", border)
    box.put(0, bottom, "╰", border)
    box.put(right, bottom, "╯", border)
    box.within({ x: 1, y: 0, width: right - 1, height: 1 }).#label(frame)
    return inside
  }

  /** Paints a stacked bar of `width` columns on a faint track. */
  bar(x: number, y: number, width: number, segments: readonly BarSegment[]): void {
    this.fill({ x, y, width, height: 1 }, glyphs.empty, "faint")
    let share = 0
    let from = 0
    for (const segment of segments) {
      share += segment.share
      const to = Math.min(width, Math.round(share * width))
      this.fill({ x: x + from, y, width: to - from, height: 1 }, glyphs.full, segment.style)
      from = Math.max(from, to)
    }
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

  /** Paints a border's labels. This canvas is the top edge between the two corners. */
  #label({ title = "", titleStyle = "strong", badge = "", badgeStyle = "dim" }: BoxBorder): void {
    const x = title === "" ? 0 : this.text(0, 0, ` ${title} `, titleStyle)
    const room = this.width - 1 - x
    if (badge === "" || Math.min(columnsOf(badge), minBadgeWidth) > room) return
    const taken = this.right(this.width - 1, 0, badge, badgeStyle, room)
    for (const blank of [this.width - 2 - taken, this.width - 1]) this.put(blank, 0, " ")
  }
}

/** A grid of cells in row-major order. */
interface Cells {
  readonly width: number
  readonly codes: Uint32Array
  readonly styles: Uint16Array
}

/**
 * The paint cache keeps the cells of an area with the value that they show. Most of the screen is unchanged between frames, and
 * comparing values is much cheaper than painting them.
 */
class CachedPaint implements Cells {
  readonly width: number
  readonly height: number
  readonly codes: Uint32Array
  readonly styles: Uint16Array
  #of: unknown

  constructor(width: number, height: number) {
    this.width = width
    this.height = height
    this.codes = new Uint32Array(width * height)
    this.styles = new Uint16Array(width * height)
  }

  /** Whether the cached cells show an equal value. */
  shows(of: unknown): boolean {
    const isSame = deepEqual(this.#of, of)
    // Keep the new object, so that the next comparison succeeds by identity.
    if (isSame) this.#of = of
    return isSame
  }

  /** Stores a value and the area of `cells` that starts at the index `first`. */
  take(of: unknown, cells: Cells, first: number): void {
    this.#of = of
    this.#copy(cells, first, this, 0)
  }

  /** Copies the cached cells into the area of `cells` that starts at the index `first`. */
  put(cells: Cells, first: number): void {
    this.#copy(this, 0, cells, first)
  }

  #copy(from: Cells, first: number, to: Cells, start: number): void {
    for (let y = 0; y < this.height; y++) {
      for (let x = 0; x < this.width; x++) {
        to.codes[start + y * to.width + x] = from.codes[first + y * from.width + x] as number
        to.styles[start + y * to.width + x] = from.styles[first + y * from.width + x] as number
      }
    }
  }
}
