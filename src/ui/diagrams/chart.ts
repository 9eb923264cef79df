/** Paints stacked areas over time. Each area carries its own label, so there is no legend. */

import { sumAll } from "effect/Number"
import type { ChartLayer, ChartView } from "#simulator/run"
import { cellsOf } from "#simulator/text"
import { clamp, range } from "#simulator/util"
import { columnsOf } from "../terminal/canvas.ts"
import { heights } from "../terminal/glyphs.ts"
import { type ColourRole, on, type Style, style } from "../terminal/theme.ts"
import { around, type HeightRange, type Position, type Sheet } from "./sheet.ts"
import { formatNumber, roundStep, TimeAxis } from "./time-axis.ts"

export const chartHeight: HeightRange = { min: 8, max: Number.POSITIVE_INFINITY }

/** The rows above the plot: the title, and a row for the labels of bands and for pins. */
const top = 2

/** The heights at which a cell is sampled, in rows. */
const eighths = range(0, 8).map((nth) => (nth + 0.5) / 8)

/** The patterns that stand in for backgrounds: for the first layer of a tone, and for its second. */
const patterns = { ok: "█▓", bad: "▒╳", info: "░·" } as const

/** Returns the top of the value axis. */
export const maxOf = ({ max, limit, layers }: ChartView): number => {
  const totals = (layers[0]?.values ?? []).map((_, nth) => sumAll(layers.map(({ values }) => values[nth] ?? 0)))
  return totals.reduce((most, total) => Math.max(most, total), Math.max(max, limit?.value ?? 0)) || 1
}

/** Returns the width of the value axis. */
export const chartGutter = (chart: ChartView): number =>
  Math.max(6, formatNumber(roundStep(maxOf(chart) / 2) * 2).length + 1)

/** Returns the value between two grid lines, and the whole number of rows between them, which keeps the grid even and exact. */
const scaleOf = (max: number, rows: number): { readonly step: number; readonly pitch: number } => {
  const scales = [6, 5, 4, 3, 2]
    .map((lines) => roundStep(max / lines))
    .filter((step) => step >= 1 || max < 2)
    .map((step) => ({ step, pitch: Math.floor((rows * step) / max + 1e-9) }))
  const usedRows = ({ step, pitch }: (typeof scales)[number]) => (pitch * max) / step
  return (
    scales.find((scale) => scale.pitch >= 2 && usedRows(scale) >= 0.75 * rows) ??
    scales.find((scale) => scale.pitch >= 1 && usedRows(scale) >= 0.75 * rows) ?? { step: max, pitch: rows }
  )
}

/** Returns each layer's value in a column. A column of several intervals keeps their highest total and their mean proportions. */
const valuesIn = ({ from, to, every, layers }: ChartView, column: number, columns: number): readonly number[] => {
  const perColumn = (to - from) / every / columns
  const first = Math.floor(perColumn < 1 ? (column + 0.5) * perColumn : column * perColumn + 1e-9)
  const intervals = range(first, Math.max(first + 1, Math.floor((column + 1) * perColumn + 1e-9)))
  const peak = Math.max(...intervals.map((nth) => sumAll(layers.map(({ values }) => values[nth] ?? 0))))
  const sums = layers.map(({ values }) => sumAll(intervals.map((nth) => values[nth] ?? 0)))
  return sums.map((value) => (value > 0 ? (value * peak) / sumAll(sums) : 0))
}

interface Look {
  readonly ink: ColourRole
  readonly fill: ColourRole
  readonly pattern: string
}

const looksOf = ({ layers }: ChartView): readonly Look[] =>
  layers.map(({ tone }, nth) => {
    const variant = layers.slice(0, nth).filter((each) => each.tone === tone).length % 2
    return { ink: tone, fill: variant === 0 ? `${tone}Fill` : `${tone}Fill2`, pattern: patterns[tone].charAt(variant) }
  })

class Plot {
  readonly #looks: readonly Look[]
  readonly #sheet: Sheet
  readonly #chart: ChartView
  readonly #axis: TimeAxis
  readonly #rows: number
  readonly #scale: ReturnType<typeof scaleOf>
  /** For each column, the height at which each layer ends, in rows. */
  readonly #stacks: readonly (readonly number[])[]

  constructor(sheet: Sheet, chart: ChartView, gutter: number) {
    this.#sheet = sheet
    this.#chart = chart
    this.#looks = looksOf(chart)
    this.#axis = new TimeAxis(sheet, chart, gutter)
    this.#rows = Math.max(1, sheet.height - 1 - top)
    this.#scale = scaleOf(maxOf(chart), this.#rows)
    this.#stacks = range(0, this.#axis.width).map((column) => {
      // A value above 0 is always visible.
      const thickness = valuesIn(chart, column, this.#axis.width).map((value) =>
        value > 0 ? Math.max(1 / 8, this.#rowsOf(value)) : 0,
      )
      return thickness.map((_, nth) => sumAll(thickness.slice(0, nth + 1)))
    })
  }

  paint(): void {
    this.#sheet.write(0, 0, this.#chart.title, "dim")
    this.#paintGrid()
    const rows = range(0, this.#rows)
    for (const column of this.#stacks.keys()) for (const row of rows) this.#paintCell(column, row)
    this.#axis.label()
    for (const { at, step } of this.#chart.pins) this.#paintPin(at, step)
    this.#paintLimit()
    for (const [nth, layer] of this.#chart.layers.entries()) this.#paintLabel(layer, nth)
    this.#paintZero()
    this.#axis.tint()
  }

  #rowsOf(value: number): number {
    return (value / this.#scale.step) * this.#scale.pitch
  }

  /** Converts a row of the plot, counted from the bottom, to a row of the sheet. */
  #yOf(row: number): number {
    return top + this.#rows - 1 - row
  }

  /** Returns the index of the layer at a height, or -1 above the stack. */
  #layerAt(column: number, height: number): number {
    return this.#stacks[column]?.findIndex((end) => end > height) ?? -1
  }

  /** Returns the height of the highest stack in some columns. */
  #peak(column: number, width: number): number {
    return Math.max(0, ...this.#stacks.slice(Math.max(0, column), column + width).map((stack) => stack.at(-1) ?? 0))
  }

  #lookOf(layer: number): Look {
    return this.#looks[layer] ?? { ink: "plain", fill: "plain", pattern: " " }
  }

  /** Returns the style of text on a layer. */
  #textOn(layer: number): Style {
    const { ink, fill } = this.#lookOf(layer)
    if (!this.#sheet.canvas.hasBackgrounds) return ink
    return ink === "ok" ? style(fill, "inverse") : on("plain", fill)
  }

  #paintGrid(): void {
    const { step, pitch } = this.#scale
    const { left, width } = this.#axis
    for (const nth of range(0, Math.floor(this.#rows / pitch) + 1)) {
      const [y, text] = [this.#yOf(nth * pitch), formatNumber(Number((nth * step).toPrecision(3)))]
      this.#sheet.write(left - 1 - text.length, y, text, "dim")
      this.#sheet.rule(left, y, width, this.#sheet.canvas.isColourless && nth > 0 ? " " : "_", "faint")
    }
  }

  /** A cell has only two colours: that of a block from its bottom, and the background. */
  #paintCell(column: number, row: number): void {
    const { canvas } = this.#sheet
    // Most cells are above the stack.
    if (this.#layerAt(column, row + 1 / 16) < 0) return
    const filled = eighths.map((height) => this.#layerAt(column, row + height)).filter((layer) => layer >= 0)
    const [lowest, highest] = [this.#lookOf(Math.min(...filled)), this.#lookOf(Math.max(...filled))]
    const put = (glyph: string | undefined, look: Style) =>
      canvas.put(this.#axis.left + column, this.#yOf(row), glyph ?? " ", look)
    const lower = filled.filter((layer) => layer === filled[0]).length
    // A pattern shows only one layer: failures, however few, or else the layer in the middle of the cell.
    const main = highest.ink === "bad" ? highest : this.#lookOf(filled[filled.length >> 1] ?? -1)
    if (!canvas.hasBackgrounds) put(filled.length < 5 ? heights[filled.length - 1] : main.pattern, main.ink)
    else if (lower === 8) put(" ", on("plain", lowest.fill))
    else if (lower < filled.length && filled.length > 5) put(heights[lower - 1], on(lowest.fill, highest.fill))
    else put(heights[filled.length - 1], highest.fill)
  }

  #paintPin(at: number, step: number): void {
    const x = Math.min(this.#sheet.width - 3, this.#axis.columnsOf({ from: at, to: at })[0] - 1)
    const y = Math.max(1, this.#yOf(Math.ceil(this.#peak(x - this.#axis.left, 3) - 1 / 8)))
    const rows = [y, y - 1, y + 1, y - 2, y + 2, y + 3].filter((each) => each >= 1 && each <= this.#yOf(0))
    const isClear = ([column, row]: Position) => this.#sheet.isClear(column, row, 3)
    this.#sheet.pin([...around(x, rows, 1).filter(isClear), ...around(x, rows, 4)], step)
  }

  #paintLimit(): void {
    const { limit } = this.#chart
    if (limit === undefined) return
    const { left, width } = this.#axis
    const height = this.#rowsOf(limit.value)
    const row = clamp(Math.floor(height), 0, this.#rows)
    const [y, text] = [this.#yOf(row), ` ${limit.label} `]
    const cells = cellsOf(text)
    const { length } = cells
    const start = range(0, width - length).findLast((column) => this.#sheet.isFree(left + column, y, length + 2))
    if (start === undefined) this.#sheet.omit(text)
    for (const column of range(0, width).filter((each) => this.#sheet.isFree(left + each, y, 1))) {
      const letter = start === undefined ? undefined : cells[column - start]
      // The line is in the middle of its row. An area fills that cell exactly if it reaches the limit.
      const look = this.#textOn(this.#layerAt(column, height - 1e-9))
      // Without backgrounds, the line would hide that an area just exceeds it.
      const [peak, isBare] = [this.#peak(column, 1), !this.#sheet.canvas.hasBackgrounds]
      if (letter !== undefined) this.#sheet.write(left + column, y, letter, look)
      else if (isBare && peak > height + 1e-9 && peak < row + 1.25) this.#paintPeak(column, y, height)
      else this.#sheet.canvas.put(left + column, y, "╌", look)
    }
  }

  #paintPeak(column: number, y: number, height: number): void {
    const { pattern, ink } = this.#lookOf(this.#layerAt(column, height))
    this.#sheet.canvas.put(this.#axis.left + column, y, pattern, ink)
  }

  /** Says that all values are 0, because an empty plot would look like missing data. A chart that is still growing says nothing. */
  #paintZero(): void {
    const { layers, from, to, every } = this.#chart
    const isComplete = layers.some(({ values }) => (values.length + 1) * every >= to - from)
    if (!isComplete || this.#peak(0, this.#axis.width) > 0) return
    const [text, y] = ["always 0", this.#yOf(Math.min(1, this.#rows - 1))]
    const x = this.#sheet.centred(this.#axis.left + (this.#axis.width >> 1), text)
    if (this.#sheet.isClear(x, y, columnsOf(text))) this.#sheet.write(x, y, text, "plain")
  }

  /** Labels a layer where it is thickest: inside it if there is room, and otherwise above the stack. */
  #paintLabel({ label, tone }: ChartLayer, nth: number): void {
    const sheet = this.#sheet
    const { left, width } = this.#axis
    const { limit } = this.#chart
    const bounds = this.#stacks.map((stack) => ({ low: stack[nth - 1] ?? 0, high: stack[nth] ?? 0 }))
    if (label === "" || bounds.every(({ low, high }) => low === high)) return
    const length = columnsOf(label) + 2
    const windows = range(0, width - length + 1).map((column) => {
      const under = bounds.slice(column, column + length)
      const low = Math.ceil(Math.max(...under.map((each) => each.low)) - 0.25)
      const high = Math.floor(Math.min(...under.map((each) => each.high)) + 0.25)
      return { column, low, high, area: Math.round(sumAll(under.map((each) => each.high - each.low))) }
    })
    const centre =
      sumAll(bounds.map(({ low, high }, x) => (high - low) * x)) / sumAll(bounds.map(({ low, high }) => high - low))
    const distance = (column: number) => Math.abs(column + length / 2 - centre)
    const onLimit = (row: number) => Number(limit !== undefined && row === Math.floor(this.#rowsOf(limit.value)))
    const [inside] = windows
      .flatMap(({ column, low, high }) =>
        range(low, Math.min(high, this.#rows))
          .filter((row) => sheet.isFree(left + column, this.#yOf(row), length))
          .map((row) => ({ column, row, margin: Math.min(row - low + 0.5, high - 1 - row) - 9 * onLimit(row) })),
      )
      .toSorted((a, b) => b.margin - a.margin || distance(a.column) - distance(b.column))
    const { fill, pattern } = this.#lookOf(nth)
    if (inside !== undefined) {
      const filled = tone === "ok" ? style(fill, "inverse", "bold") : on("strong", fill)
      const look = sheet.canvas.hasBackgrounds ? filled : tone
      sheet.write(left + inside.column, this.#yOf(inside.row), ` ${label} `, look)
      return
    }
    const nearest = windows.toSorted((a, b) => b.area - a.area || distance(a.column) - distance(b.column))
    const above = nearest.flatMap(({ column }) => {
      const row = Math.ceil(this.#peak(column, length))
      const rows = [row, row + 1].filter((each) => each <= this.#rows && onLimit(each) === 0)
      return rows.map((each): Position => [left + column, this.#yOf(each)])
    })
    // The colour of the text identifies the layer. A swatch in that colour would look like data.
    const text = sheet.canvas.hasBackgrounds ? ` ${label} ` : `${pattern} ${label}`
    sheet.place([...above, ...around(sheet.width - length, [1, 0], width)], text, tone)
  }
}

export const paintChart = (sheet: Sheet, chart: ChartView, gutter: number): void =>
  new Plot(sheet, chart, gutter).paint()
