/**
 * Writes canvases to a terminal. Each frame is one write that contains only the changed cells, as a synchronized update (DEC private
 * mode 2026). Frames are skipped under backpressure, and a repaint is requested when the stream drains.
 */
import type { Canvas } from "./canvas.ts"
import { Difference } from "./difference.ts"
import { Pace } from "./pace.ts"
import type { Pen } from "./ansi.ts"

/** The part of a writable stream that a surface uses. `write` returns false to signal backpressure. */
export interface Sink {
  readonly write: (text: string) => boolean
  readonly once: (event: "drain", listener: () => void) => unknown
}

export interface SurfaceOptions {
  readonly sink: Sink
  readonly pen: Pen
  /** The target frame rate. */
  readonly fps: number
  /** The wall clock, in milliseconds. */
  readonly now: () => number
  /** Called when the stream drains, if a frame was skipped in the meantime. */
  readonly owed: () => void
}

export class Surface {
  readonly #options: SurfaceOptions
  readonly #difference = new Difference()
  readonly #pace: Pace
  #pen: Pen
  #draining = false
  #owes = false

  constructor(options: SurfaceOptions) {
    this.#options = options
    this.#pen = options.pen
    this.#pace = new Pace(options.fps)
  }

  /** The current frame rate. */
  get fps(): number {
    return this.#pace.fps
  }

  /** Forgets the terminal's contents, so that the next frame writes every cell. */
  reset(pen: Pen = this.#pen): void {
    this.#pen = pen
    this.#difference.forget()
  }

  /** Shows a canvas. Returns the number of bytes written. */
  frame(canvas: Canvas): number {
    if (this.#draining) {
      this.#owes = true
      this.#pace.busy()
      return 0
    }
    const text = this.#difference.to(canvas, this.#pen)
    if (text === "") return 0
    const { sink, now } = this.#options
    const start = now()
    this.#draining = !sink.write(text)
    this.#pace.wrote(now() - start)
    if (this.#draining) sink.once("drain", this.#drained)
    return Buffer.byteLength(text)
  }

  readonly #drained = (): void => {
    this.#draining = false
    if (!this.#owes) return
    this.#owes = false
    this.#options.owed()
  }
}
