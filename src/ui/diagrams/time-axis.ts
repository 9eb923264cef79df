/** The time axis of charts and lanes, with the bands that show when faults are in force. */

import type { ChartView, LanesView, TimeBand } from "#simulator/run"
import { clamp, range } from "#simulator/util"
import { columnsOf } from "../terminal/canvas.ts"
import { around, type Position, type Sheet } from "./sheet.ts"

/** Returns the smallest of 1, 2, 5, 10, 20 … (or a tenth of them, and so on) that is at least `rough`. */
export const roundStep = (rough: number): number => {
  const magnitude = Number(`1e${Math.floor(Math.log10(rough))}`)
  return magnitude * ([1, 2, 5].find((factor) => factor * magnitude >= rough) ?? 10)
}

/** The formats are created once, because that takes much longer than using them. */
const [standard, compact] = [
  new Intl.NumberFormat("en", { maximumSignificantDigits: 6 }),
  new Intl.NumberFormat("en", { maximumSignificantDigits: 6, notation: "compact" }),
]

export const formatNumber = (value: number): string => (value >= 1e6 ? compact : standard).format(value)

/** Returns the unit for times up to `to`, and its length in seconds. */
const unitOf = (to: number, length: number): readonly [name: string, seconds: number] => {
  if (length >= 3 * 3600) return ["h", 3600]
  if (length >= 600) return ["min", 60]
  return to < 1 ? ["ms", 0.001] : ["s", 1]
}

/** Returns round times within an interval, with their labels. They divide it into at most `count` parts. */
export const timeTicks = (
  { from, to }: Pick<TimeBand, "from" | "to">,
  count: number,
): readonly { readonly at: number; readonly text: string }[] => {
  const length = to > from ? to - from : 1
  const [unit, seconds] = unitOf(to, length)
  const step = roundStep(length / seconds / Math.max(1, count))
  return range(Math.ceil(from / seconds / step - 1e-9), Math.floor(to / seconds / step + 1e-9) + 1).map((nth) => ({
    at: nth * step * seconds,
    text: `${formatNumber(nth * step + 0)} ${unit}`,
  }))
}

/** It occupies the sheet's last row, and the row below the title if there are bands. */
export class TimeAxis {
  readonly #sheet: Sheet
  readonly #from: number
  readonly #length: number
  readonly #bands: readonly TimeBand[]
  readonly left: number
  readonly width: number

  constructor(sheet: Sheet, { from, to, bands }: ChartView | LanesView, left: number) {
    this.#sheet = sheet
    this.#from = from
    this.#length = to > from ? to - from : 1
    this.#bands = bands.filter((band) => band.to >= from && band.from <= to)
    this.left = left
    this.width = Math.max(1, sheet.width - left)
  }

  /** Returns the columns of an interval. It has at least 1 column, and `end` is exclusive. */
  columnsOf({ from, to }: Pick<TimeBand, "from" | "to">): readonly [start: number, end: number] {
    const columnOf = (at: number) => Math.round(clamp((at - this.#from) / this.#length, 0, 1) * this.width)
    const start = Math.min(columnOf(from), this.width - 1)
    return [this.left + start, this.left + Math.max(start + 1, columnOf(to))]
  }

  /** Writes the times and the bands' labels. */
  label(): void {
    const sheet = this.#sheet
    const interval = { from: this.#from, to: this.#from + this.#length }
    for (const { at, text } of timeTicks(interval, this.width / (this.#length < 10 ? 10 : 8))) {
      const x = sheet.centred(this.columnsOf({ from: at, to: at })[0], text)
      if (sheet.isClear(x, sheet.height - 1, text.length)) sheet.write(x, sheet.height - 1, text, "dim")
    }
    const { hasBackgrounds } = sheet.canvas
    for (const [start, stop] of hasBackgrounds ? [] : this.#bands.map((band) => this.columnsOf(band))) {
      sheet.rule(start, 1, stop - start, "━", "warn")
    }
    // Labels contain spaces, so one space cannot separate two of them. They get a bar, with spaces around it if there is room.
    const [spaced, tight] = [this.#placeLabels(3), this.#placeLabels(1)]
    const labels = tight.every(({ y }, nth) => y === spaced[nth]?.y) ? spaced : tight
    for (const [nth, { text, x, y }] of labels.entries()) {
      if (y === undefined && labels.findIndex((each) => each.text === text) === nth) sheet.omit(text)
      if (y === undefined) continue
      const end = sheet.write(x, y, text, "warn")
      const next = Math.min(...labels.flatMap((each) => (each.y === y && each.x > x ? each.x : [])))
      if (next - end <= 3) sheet.rule((end + next - 1) >> 1, y, 1, "│", "dim")
    }
  }

  /** Finds a place for the label of each band, at least `gap` columns from the others. A label without a place has no `y`. */
  #placeLabels(gap: number) {
    const sheet = this.#sheet
    const labels: { readonly text: string; readonly x: number; readonly y: number | undefined }[] = []
    for (const band of this.#bands) {
      const [start, stop] = this.columnsOf(band)
      const { label: text } = band
      const width = columnsOf(text)
      const centred = around(sheet.centred(Math.floor((start + stop) / 2), text), [1], (width + stop - start) >> 1)
      // A label must not hide the line that stands in for the background.
      const beside = sheet.canvas.hasBackgrounds || width + 2 <= stop - start ? [] : [stop + 1, start - width - 1]
      const otherRows = labels.some((each) => each.text === text) ? [] : around(start, [2, 0], width)
      const isClear = ([x, y]: Position) =>
        sheet.isClear(x, y, width) &&
        labels.every((each) => each.y !== y || x >= each.x + columnsOf(each.text) + gap || each.x >= x + width + gap)
      const [x = 0, y] = [...beside.map((left): Position => [left, 1]), ...centred, ...otherRows].find(isClear) ?? []
      labels.push({ text, x, y })
    }
    return labels
  }

  /** Tints the bands. Call it last, because it goes behind what has been painted. */
  tint(): void {
    for (const [start, end] of this.#bands.map((band) => this.columnsOf(band))) {
      this.#sheet.tint({ x: start, y: 1, width: end - start, height: this.#sheet.height - 2 }, "band")
    }
  }
}
