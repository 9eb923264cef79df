/** The time axis of charts and lanes in SVG, with the bands that show when faults are in force. */

import type { ChartView, LanesView, TimeBand } from "#simulator/run"
import { clamp } from "#simulator/util"
import { timeTicks } from "#ui/diagrams"
import { type Drawing, labelOf, markup } from "./drawing.ts"

/** The minimum distance between two times on the axis. */
const tickDistance = 62

export class SvgTimeAxis {
  readonly #drawing: Drawing
  readonly #view: ChartView | LanesView
  readonly #bands: readonly TimeBand[]
  readonly left: number
  readonly width: number

  constructor(drawing: Drawing, view: ChartView | LanesView, left: number) {
    this.#drawing = drawing
    this.#view = view
    this.#bands = view.bands.filter(({ from, to }) => to >= view.from && from <= view.to)
    this.left = left
    this.width = drawing.width - left
  }

  xOf(seconds: number): number {
    const { from, to } = this.#view
    return this.left + this.width * clamp((seconds - from) / (to - from || 1), 0, 1)
  }

  /** Returns the horizontal extent of an interval. It is wide enough to be seen. */
  extentOf({ from, to }: Pick<TimeBand, "from" | "to">): { readonly x: number; readonly width: number } {
    const width = Math.max(3, this.xOf(to) - this.xOf(from))
    return { x: Math.min(this.xOf(from), this.#drawing.width - width), width }
  }

  /** Writes the labels of the bands from `top` downwards. A repeated label is left out where it would need another row. */
  labelBands(top: number): void {
    const drawing = this.#drawing
    for (const [nth, band] of this.#bands.entries()) {
      const label = labelOf(band.label, { ink: "warn", align: "middle" }, this.width)
      const { x, width } = this.extentOf(band)
      const left = drawing.centred(x + width / 2, label, this.left)
      if (this.#bands.slice(0, nth).some((other) => other.label === band.label)) drawing.tryPlace(label, [[left, top]])
      else drawing.drop(label, left, top)
    }
  }

  /** Tints the bands between `top` and `bottom`, and writes the times below them. */
  paint(top: number, bottom: number): void {
    const drawing = this.#drawing
    for (const band of this.#bands)
      drawing.rect({ ...this.extentOf(band), y: top, height: bottom - top }, "band fill", 0, "back")
    drawing.path(markup`M${this.left} ${bottom}h${this.width}`, "border")
    for (const { at, text } of timeTicks(this.#view, this.width / tickDistance)) {
      const label = labelOf(text, { ink: "dim", align: "middle" })
      drawing.path(markup`M${this.xOf(at)} ${bottom}v4`, "border")
      drawing.tryPlace(label, [[drawing.centred(this.xOf(at), label), bottom + 5]])
    }
  }
}
