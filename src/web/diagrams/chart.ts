/** Draws stacked areas over time as SVG. Each area carries its own label, so there is no legend. */

import { sumAll } from "effect/Number"
import type { ChartLayer, ChartView } from "#simulator/run"
import { clamp, range } from "#simulator/util"
import type { Point } from "#ui/board"
import { formatTick, maxOf, roundStep } from "#ui/diagrams"
import { type Drawing, labelOf, lineHeight, markup, pinOf, pinSize, textWidth } from "./drawing.ts"
import { SvgTimeAxis } from "./time-axis.ts"

const plotHeight = { min: 72, max: 300 }
/** The height of the times below the plot. */
const axisHeight = 21
/** The distance between the positions that are tried for a label. */
const stride = 6

/** Returns the width of the value axis. */
export const chartGutter = (chart: ChartView): number =>
  Math.max(28, textWidth(formatTick(roundStep(maxOf(chart) / 2) * 2))) + 8

class Plot {
  readonly #drawing: Drawing
  readonly #chart: ChartView
  readonly #axis: SvgTimeAxis
  readonly #max: number
  /** The `y` at which the bands start, and those of the values `max` and 0. */
  readonly #bandTop: number
  readonly #top: number
  readonly #bottom: number
  /** For each interval, the `y` of each layer's upper edge. */
  readonly #stacks: readonly (readonly number[])[]

  constructor(drawing: Drawing, chart: ChartView, gutter: number, height: number) {
    this.#drawing = drawing
    this.#chart = chart
    this.#axis = new SvgTimeAxis(drawing, chart, gutter)
    this.#max = maxOf(chart)
    this.#bandTop = drawing.title(chart.title)
    this.#axis.labelBands(this.#bandTop + 1)
    this.#top = Math.max(this.#bandTop + pinSize, drawing.bottom) + 4
    this.#bottom = this.#top + clamp(height - this.#top - axisHeight, plotHeight.min, plotHeight.max)
    const intervals = Math.max(0, ...chart.layers.map(({ values }) => values.length))
    this.#stacks = range(0, intervals).map((nth) => {
      // A value above 0 is always visible.
      const thickness = chart.layers.map(({ values }) => {
        const value = values[nth] ?? 0
        return value > 0 ? Math.max(1.5, this.#bottom - this.#yOf(value)) : 0
      })
      return thickness.map((_, layer) => this.#bottom - sumAll(thickness.slice(0, layer + 1)))
    })
  }

  paint(): void {
    const { layers, pins } = this.#chart
    this.#paintGrid()
    for (const nth of layers.keys()) this.#paintArea(nth)
    this.#axis.paint(this.#bandTop, this.#bottom)
    for (const { at, step } of pins) this.#paintPin(at, step)
    this.#paintLimit()
    for (const [nth, layer] of layers.entries()) this.#paintLabel(layer, nth)
    this.#paintZero()
  }

  #yOf(value: number): number {
    return this.#bottom - ((this.#bottom - this.#top) * value) / this.#max
  }

  #xOf(interval: number): number {
    return this.#axis.xOf(this.#chart.from + interval * this.#chart.every)
  }

  /** Returns the `y` of a layer's upper edge in each interval between `x` and `x + width`. Layer -1 is the axis. */
  #edge(layer: number, x: number, width: number): readonly number[] {
    const { from, to, every } = this.#chart
    const intervalAt = (at: number) => ((at - this.#axis.left) / this.#axis.width) * ((to - from) / every)
    const first = Math.floor(intervalAt(x))
    return range(first, Math.max(first + 1, Math.ceil(intervalAt(x + width)))).map(
      (nth) => this.#stacks[nth]?.[layer] ?? this.#bottom,
    )
  }

  /** Returns the `y` of the highest area between `x` and `x + width`. */
  #peak(x: number, width: number): number {
    return Math.min(...this.#edge(this.#chart.layers.length - 1, x, width))
  }

  /** Returns the left edges that are tried for a label, from left to right. */
  #columnsFor(width: number): readonly number[] {
    const count = Math.max(1, Math.floor((this.#axis.width - width - 4) / stride) + 1)
    return range(0, count).map((nth) => this.#axis.left + 2 + nth * stride)
  }

  #fillOf(layer: number): string {
    const { layers } = this.#chart
    const tone = layers[layer]?.tone
    return `${tone}Fill${layers.slice(0, layer).filter((each) => each.tone === tone).length % 2 === 0 ? "" : 2}`
  }

  #paintGrid(): void {
    const { left, width } = this.#axis
    const rough = roundStep(this.#max / clamp((this.#bottom - this.#top) / 26, 2, 5))
    const step = this.#max >= 2 ? Math.max(1, rough) : rough
    for (const value of range(0, Math.floor(this.#max / step + 1e-9) + 1).map((nth) => nth * step)) {
      const label = labelOf(formatTick(value), { ink: "dim", align: "end" })
      this.#drawing.path(markup`M${left} ${this.#yOf(value)}h${width}`, "note")
      this.#drawing.tryPlace(label, [[Math.max(0, left - 6 - label.width), this.#yOf(value) - lineHeight / 2 - 3]])
    }
  }

  /** Returns the corners of a layer's upper edge. A wide interval is flat, and narrow ones join into a curve. */
  #outline(layer: number): readonly Point[] {
    const last = this.#stacks.length - 1
    const points = this.#stacks.flatMap((stack, nth): Point[] => {
      const [from, to, y] = [this.#xOf(nth), this.#xOf(nth + 1), stack[layer] ?? this.#bottom]
      const inset = to - from > 16 ? 0 : (to - from) / 2
      const [start, end] = [nth === 0 ? from : from + inset, nth === last ? to : to - inset]
      return (end - start < 0.1 ? [start] : [start, end]).map((x) => [x, y])
    })
    return points.filter(([, y], nth) => y !== points[nth - 1]?.[1] || y !== points[nth + 1]?.[1])
  }

  #paintArea(layer: number): void {
    const corners = [...this.#outline(layer), ...this.#outline(layer - 1).toReversed()]
    if (corners.length === 0) return
    this.#drawing.path(`M${corners.map(([x, y]) => markup`${x} ${y}`).join(" ")}z`, `${this.#fillOf(layer)} fill`)
  }

  #paintPin(at: number, step: number): void {
    const pin = pinOf(step)
    const x = this.#drawing.centred(this.#axis.xOf(at), pin, this.#axis.left)
    const y = Math.max(this.#bandTop, this.#peak(x + pinSize / 2 - 2, 4) - pinSize - 2)
    const rows = [0, -1, 1, -2, 2, 3].map((nth) => y + nth * (pinSize + 1))
    const inside = rows.filter((each) => each >= this.#bandTop && each + pinSize <= this.#bottom)
    this.#drawing.place(
      pin,
      [0, pinSize + 3, -pinSize - 3].flatMap((dx) => inside.map((each): Point => [x + dx, each])),
    )
  }

  #paintLimit(): void {
    const { limit } = this.#chart
    if (limit === undefined) return
    const { left, width } = this.#axis
    const y = this.#yOf(limit.value)
    const label = labelOf(limit.label, { align: "middle" }, width - 12)
    const positions = [y - label.height - 2, y + 2]
      .filter((top) => top + label.height <= this.#bottom)
      .flatMap((top) =>
        this.#columnsFor(label.width)
          .map((x): Point => [x, top])
          .toReversed(),
      )
    const isClear = ([x, top]: Point) => this.#peak(x, label.width) >= top + label.height
    // The dashes alternate between two colours, so that the line shows on light and on dark areas.
    for (const classes of ["on", "plain dashed"]) this.#drawing.path(markup`M${left} ${y}h${width}`, classes)
    if (this.#drawing.tryPlace({ ...label, halo: "ground" }, positions.filter(isClear)) === undefined) {
      // No one colour is legible on all areas, so the label gets a plate.
      const [x, top] = this.#drawing.tryPlace(label, positions) ?? []
      if (x === undefined || top === undefined) this.#drawing.place(label, [])
      else this.#drawing.rect({ x: x - 1, y: top, width: label.width + 2, height: label.height }, "on fill", 3)
    }
    this.#drawing.reserve({ x: left, y: y - 1, width, height: 2 })
  }

  /** Says that all values are 0, because an empty plot would look like missing data. A chart that is still growing says nothing. */
  #paintZero(): void {
    const { from, to, every } = this.#chart
    const { left, width } = this.#axis
    if ((this.#stacks.length + 1) * every < to - from || this.#peak(left, width) < this.#bottom) return
    const label = labelOf("always 0", { halo: "ground" })
    this.#drawing.tryPlace(label, [[left + (width - label.width) / 2, this.#bottom - label.height - 3]])
  }

  /** Labels a layer where it is thickest: inside it if there is room, and otherwise above the stack. */
  #paintLabel({ label: text, tone, values }: ChartLayer, nth: number): void {
    if (text === "" || !values.some((value) => value > 0)) return
    const drawing = this.#drawing
    const centre = this.#xOf(0.5 + sumAll(values.map((value, interval) => value * interval)) / sumAll(values))
    const windows = (width: number) =>
      this.#columnsFor(width).map((x) => {
        const [upper, lower] = [this.#edge(nth, x - 3, width + 6), this.#edge(nth - 1, x - 3, width + 6)]
        const mean = (sumAll(lower) - sumAll(upper)) / upper.length
        return { x, top: Math.max(...upper), end: Math.min(...lower), mean, far: Math.abs(x + width / 2 - centre) }
      })
    const style = { isBold: true, align: "middle" } as const
    for (const maxWidth of [this.#axis.width - 4, Math.max(90, 0.6 * textWidth(text, style))]) {
      const label = labelOf(text, { ...style, ink: tone === "ok" ? "on" : "plain" }, maxWidth)
      const roomOf = ({ top, end }: { top: number; end: number }) => Math.min(40, end - top - label.height)
      const inside = windows(label.width)
        .filter((window) => roomOf(window) >= -1)
        .sort((a, b) => roomOf(b) - roomOf(a) || a.far - b.far)
        .flatMap(({ x, top, end }) =>
          [0.5, 0.25, 0.75, 0, 1].map((share): Point => [x, top + share * (end - top - label.height)]),
        )
      if (drawing.tryPlace(label, inside) !== undefined) return
    }
    const label = labelOf(text, { ...style, ink: tone, halo: "ground" }, this.#axis.width - 4)
    const above = windows(label.width)
      .sort((a, b) => Math.round(b.mean) - Math.round(a.mean) || a.far - b.far)
      .flatMap(({ x }) => [2, 10, 22].map((gap): Point => [x, this.#peak(x, label.width) - label.height - gap]))
    drawing.place(
      label,
      above.filter(([, y]) => y >= this.#bandTop),
    )
  }
}

export const drawChart = (drawing: Drawing, chart: ChartView, gutter: number, height: number): void =>
  new Plot(drawing, chart, gutter, height).paint()
