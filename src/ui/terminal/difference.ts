/**
 * The diff between the terminal's contents and a canvas, as a short escape sequence. Each diff starts with an absolute cursor
 * position, so foreign output damages only the cells that it overwrote.
 */
import type { Canvas } from "./canvas.ts"
import type { Pen } from "./ansi.ts"
import { showsOnBlank } from "./theme.ts"

const space = 0x20

/** The longest gap of unchanged cells that may take fewer bytes to rewrite than to skip. */
const longestGap = 3

const bytesOf = (text: string): number => Buffer.byteLength(text)

export class Difference {
  #width = 0
  #height = 0
  #codes = new Uint32Array()
  #styles = new Uint16Array()
  #known = false

  /** Forgets the terminal's contents, so that the next diff clears the screen. */
  forget(): void {
    this.#known = false
  }

  /** Returns the output that updates the terminal to this canvas, or "" if nothing changed. The caller must write it. */
  to(canvas: Canvas, pen: Pen): string {
    const { width, height, codes, styles } = canvas
    let text = ""
    if (!this.#known || this.#width !== width || this.#height !== height) {
      this.#width = width
      this.#height = height
      this.#codes = new Uint32Array(width * height).fill(space)
      this.#styles = new Uint16Array(width * height)
      this.#known = true
      text = "\u001b[?25l\u001b[m\u001b[2J"
    }
    const [shownCodes, shownStyles] = [this.#codes, this.#styles]
    let style = 0
    let cursor = -1
    for (let at = 0; at < codes.length; at++) {
      const code = codes[at] as number
      const wanted = styles[at] as number
      if (code === shownCodes[at] && wanted === shownStyles[at]) continue
      if (at !== cursor || at % width === 0) text += this.#move(cursor, at, style, pen)
      if (code !== space || showsOnBlank(wanted) || showsOnBlank(style)) {
        text += pen.change(style, wanted)
        style = wanted
      }
      text += pen.glyph(code)
      cursor = at + 1
      shownCodes[at] = code
      shownStyles[at] = wanted
    }
    return text === "" ? "" : `\u001b[?2026h${text}${pen.change(style, 0)}\u001b[?2026l`
  }

  /** Returns the shortest cursor movement: absolute, relative, a newline, or rewriting the cells in between. */
  #move(from: number, to: number, style: number, pen: Pen): string {
    const width = this.#width
    const column = to % width
    const row = (to - column) / width
    const ways = [column === 0 ? `\u001b[${row + 1}H` : `\u001b[${row + 1};${column + 1}H`]
    const gap = to - from
    if (from > to - column) {
      ways.push(`\u001b[${gap === 1 ? "" : gap}C`)
      if (gap <= longestGap) ways.push(...this.#again(from, to, style, pen))
    }
    if (from > 0 && column === 0 && row === Math.floor((from - 1) / width) + 1) ways.push("\r\n")
    return ways.reduce((best, way) => (bytesOf(way) < bytesOf(best) ? way : best))
  }

  /** Returns the text of a gap's unchanged cells, or nothing if writing them would need a style change. */
  #again(from: number, to: number, style: number, pen: Pen): readonly string[] {
    let text = ""
    for (let at = from; at < to; at++) {
      const code = this.#codes[at] ?? space
      const shown = this.#styles[at] ?? 0
      if (code === space ? showsOnBlank(shown) || showsOnBlank(style) : shown !== style) return []
      text += pen.glyph(code)
    }
    return [text]
  }
}
