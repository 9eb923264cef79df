/** Draws states over time as SVG, as bars in one lane for each actor. */

import type { LanesView } from "#simulator/run"
import { clamp } from "#simulator/util"
import type { Rect } from "#ui/board"
import { inkOf, isPoint, type LaneSpan, tracksOf } from "#ui/diagrams"
import { chipOf, type Drawing, labelOf, markup, widestOf } from "./drawing.ts"
import { SvgTimeAxis } from "./time-axis.ts"

const barHeight = 20
const gap = { min: 3, max: 20 }
/** The diameter of a point in time. */
const dot = 10

const nameOf = (name: string, width: number) => labelOf(name, { isBold: true }, Math.max(96, 0.26 * width))

export const lanesGutter = ({ lanes }: LanesView, width: number): number =>
  widestOf(lanes.map(({ name }) => nameOf(name, width))) + 8

type Bar = LaneSpan & Rect

const paintBar = (drawing: Drawing, bar: Bar): void => {
  const { x, y, width, tone } = bar
  if (!isPoint(bar)) {
    drawing.rect({ ...bar, width: Math.max(2, width - 1) }, `${tone === "plain" ? "dim" : chipOf(tone).fill} fill`, 3)
    return
  }
  const middle = y + barHeight / 2
  if (tone === "bad") drawing.path(markup`M${x + 1} ${middle - 4}l8 8m0-8l-8 8`, "bad heavy")
  else drawing.path(markup`M${x} ${middle}l5-6 5 6-5 6z`, `${inkOf(tone)} fill`)
}

/** Writes a bar's step and label inside it. Returns false if they do not fit. */
const labelInside = (drawing: Drawing, { x, y, width, label: text, tone, step }: Bar): boolean => {
  const label = labelOf(text, { ink: tone === "dim" ? "plain" : "on", step })
  const lefts = [x + 4, x + (width - label.width) / 2, x + width - label.width - 4]
  const top = y + (barHeight - label.height) / 2
  const positions = lefts.map((left) => [left, top] as const)
  return label.width + 6 <= width && drawing.tryPlace(label, positions) !== undefined
}

/** Writes a bar's step and label beside it, or else below it with a line that points at it. */
const labelOutside = (drawing: Drawing, axis: SvgTimeAxis, bar: Bar, others: readonly Bar[]): void => {
  const { x, y, width, tone, step } = bar
  const label = labelOf(bar.label, { ink: inkOf(tone), step, halo: "ground" }, axis.width)
  const top = y + (barHeight - label.height) / 2
  const isAlone = (left: number) =>
    others.every((other) => other.x > left + label.width + 10 || other.x + other.width < left - 10)
  if (label.height <= barHeight) {
    const [after, before] = [x + width + 4, x - label.width - 4]
    if (isAlone(after) && drawing.tryPlace(label, [[after, top]])) return
    if (
      before >= axis.left &&
      isAlone(before) &&
      drawing.tryPlace({ ...label, align: step ? "start" : "end" }, [[before, top]])
    )
      return
  }
  const pointer = x + Math.min(width / 2, 9)
  const left = clamp(pointer - 9, axis.left, drawing.width - label.width)
  const align = left < pointer - 9 && step === undefined ? "end" : "start"
  const below = drawing.drop({ ...label, align }, left, y + barHeight + 4)
  drawing.path(markup`M${pointer} ${y + barHeight - (isPoint(bar) ? 4 : 0)}V${below + 1}`, inkOf(tone))
}

const paintTrack = (drawing: Drawing, axis: SvgTimeAxis, spans: readonly LaneSpan[], y: number): void => {
  const bars = spans
    .toSorted((a, b) => a.from - b.from)
    .map((span): Bar => {
      const extent = isPoint(span)
        ? { x: drawing.centred(axis.xOf(span.from), { width: dot }), width: dot }
        : axis.extentOf(span)
      return { ...span, ...extent, y, height: barHeight }
    })
  drawing.path(markup`M${axis.left} ${y + barHeight / 2}h${axis.width}`, "note")
  const points = bars.filter(isPoint)
  for (const bar of bars.filter((each) => !isPoint(each))) paintBar(drawing, bar)
  // A disc keeps a point visible on a bar. All discs come first, so that none covers a nearby point.
  for (const { x } of points)
    drawing.add(markup`<circle class="on fill" cx="${x + dot / 2}" cy="${y + barHeight / 2}" r="${dot / 2 + 2}"/>`)
  for (const point of points) {
    paintBar(drawing, point)
    drawing.reserve(point)
  }
  const labelled = bars.filter(({ label, step }) => label !== "" || step !== undefined)
  const outside = labelled.filter((bar) => isPoint(bar) || !labelInside(drawing, bar))
  for (const bar of bars) drawing.reserve(bar)
  // A label that is repeated in a lane is needed only once.
  const keyOf = ({ label, tone }: Bar) => `${tone} ${label}`
  const written = new Set(labelled.filter((bar) => !outside.includes(bar)).map(keyOf))
  for (const bar of outside.toSorted((a, b) => Number(a.step === undefined) - Number(b.step === undefined))) {
    const others = bars.filter((other) => other !== bar)
    if (!written.has(keyOf(bar))) labelOutside(drawing, axis, bar, others)
    else if (bar.step !== undefined) labelOutside(drawing, axis, { ...bar, label: "" }, others)
    written.add(keyOf(bar))
  }
}

export const drawLanes = (drawing: Drawing, lanes: LanesView, gutter: number, height: number): void => {
  const axis = new SvgTimeAxis(drawing, lanes, gutter)
  const tracks = tracksOf(lanes)
  const top = drawing.title(lanes.title)
  axis.labelBands(top + 1)
  // The last row of the height is for the times.
  const pitch = (height - drawing.bottom) / (tracks.length + 1)
  const space = clamp(pitch - barHeight, gap.min, gap.max)
  let y = Math.max(top, drawing.bottom) + space / 2
  for (const { name, spans } of tracks) {
    drawing.write(nameOf(name, drawing.width), 0, y + 2)
    paintTrack(drawing, axis, spans, y)
    y = Math.max(y + barHeight + space, drawing.bottom + gap.min)
  }
  axis.paint(top, y)
}
