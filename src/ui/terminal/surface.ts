/**
 * Writes canvases to a terminal. Each frame is one write that contains only the changed cells, as a synchronized update (DEC private
 * mode 2026). Frames are skipped under backpressure, and a repaint is requested when the stream drains.
 */

import type { AnsiEncoder } from "./ansi.ts"
import type { Canvas } from "./canvas.ts"
import { showsOnBlank } from "./theme.ts"

/** The part of a writable stream that a surface uses. `write` returns false to signal backpressure. */
interface Sink {
  readonly write: (text: string) => boolean
  readonly once: (event: "drain", listener: () => void) => unknown
}

export interface SurfaceOptions {
  readonly sink: Sink
  readonly encoder: AnsiEncoder
  /** The target frame rate. */
  readonly fps: number
  /** The wall clock, in milliseconds. */
  readonly now: () => number
  /** Called when the stream drains, if a frame was skipped in the meantime. */
  readonly requestRepaint: () => void
}

export class Surface {
  readonly #options: SurfaceOptions
  readonly #diff = new ScreenDiff()
  readonly #frameRate: FrameRate
  #encoder: AnsiEncoder
  #draining = false
  #hasSkipped = false

  constructor(options: SurfaceOptions) {
    this.#options = options
    this.#encoder = options.encoder
    this.#frameRate = new FrameRate(options.fps)
  }

  /** The current frame rate. */
  get fps(): number {
    return this.#frameRate.fps
  }

  /** Forgets the terminal's contents, so that the next frame writes every cell. */
  reset(encoder: AnsiEncoder = this.#encoder): void {
    this.#encoder = encoder
    this.#diff.forget()
  }

  /** Shows a canvas. Returns the number of bytes written. */
  frame(canvas: Canvas): number {
    if (this.#draining) {
      this.#hasSkipped = true
      this.#frameRate.busy()
      return 0
    }
    const text = this.#diff.to(canvas, this.#encoder)
    if (text === "") return 0
    const { sink, now } = this.#options
    const start = now()
    this.#draining = !sink.write(text)
    this.#frameRate.wrote(now() - start)
    if (this.#draining) sink.once("drain", this.#drained)
    return Buffer.byteLength(text)
  }

  readonly #drained = (): void => {
    this.#draining = false
    if (!this.#hasSkipped) return
    this.#hasSkipped = false
    this.#options.requestRepaint()
  }
}

const space = 0x20

/** The longest gap of unchanged cells that may take fewer bytes to rewrite than to skip. */
const maxRewriteGap = 3

const bytesOf = (text: string): number => Buffer.byteLength(text)

/**
 * The diff between the terminal's contents and a canvas, as a short escape sequence. Each diff starts with an absolute cursor
 * position, so foreign output damages only the cells that it overwrote.
 */
class ScreenDiff {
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
  to(canvas: Canvas, encoder: AnsiEncoder): string {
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
      const nextStyle = styles[at] as number
      if (code === shownCodes[at] && nextStyle === shownStyles[at]) continue
      if (at !== cursor || at % width === 0) text += this.#move(cursor, at, style, encoder)
      if (code !== space || showsOnBlank(nextStyle) || showsOnBlank(style)) {
        text += encoder.change(style, nextStyle)
        style = nextStyle
      }
      text += encoder.glyph(code)
      cursor = at + 1
      shownCodes[at] = code
      shownStyles[at] = nextStyle
    }
    return text === "" ? "" : `\u001b[?2026h${text}${encoder.change(style, 0)}\u001b[?2026l`
  }

  /** Returns the shortest cursor movement: absolute, relative, a newline, or rewriting the cells in between. */
  #move(from: number, to: number, style: number, encoder: AnsiEncoder): string {
    const width = this.#width
    const column = to % width
    const row = (to - column) / width
    const moves = [column === 0 ? `\u001b[${row + 1}H` : `\u001b[${row + 1};${column + 1}H`]
    const gap = to - from
    if (from > to - column) {
      moves.push(`\u001b[${gap === 1 ? "" : gap}C`)
      if (gap <= maxRewriteGap) moves.push(...this.#rewrite(from, to, style, encoder))
    }
    if (from > 0 && column === 0 && row === Math.floor((from - 1) / width) + 1) moves.push("\r\n")
    return moves.reduce((best, move) => (bytesOf(move) < bytesOf(best) ? move : best))
  }

  /** Returns the text of a gap's unchanged cells, or nothing if writing them would need a style change. */
  #rewrite(from: number, to: number, style: number, encoder: AnsiEncoder): readonly string[] {
    let text = ""
    for (let at = from; at < to; at++) {
      const code = this.#codes[at] ?? space
      const shown = this.#styles[at] ?? 0
      if (code === space ? showsOnBlank(shown) || showsOnBlank(style) : shown !== style) return []
      text += encoder.glyph(code)
    }
    return [text]
  }
}

/** A write that blocks for more milliseconds than this delays key handling noticeably. */
const maxWriteMillis = 15

const maxDivisor = 4

/**
 * The adaptive frame rate. A slow or skipped frame halves the rate, down to a quarter of the target. Two seconds of timely frames
 * double it again.
 */
class FrameRate {
  readonly #target: number
  #divisor = 1
  #inTime = 0

  constructor(framesPerSecond: number) {
    this.#target = framesPerSecond
  }

  get fps(): number {
    return Math.ceil(this.#target / this.#divisor)
  }

  /** Records that the terminal was busy. */
  busy(): void {
    this.#divisor = Math.min(maxDivisor, this.#divisor * 2)
    this.#inTime = 0
  }

  /** Records that writing a frame took `millis`. */
  wrote(millis: number): void {
    if (millis > maxWriteMillis) {
      this.busy()
      return
    }
    this.#inTime++
    if (this.#inTime < 2 * this.fps) return
    this.#divisor = Math.max(1, this.#divisor / 2)
    this.#inTime = 0
  }
}
