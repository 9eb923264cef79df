/** Paints the scenario's views, as far as the run has got. */
import { sumAll } from "effect/Number"
import { pinsOf } from "#search/report"
import type { CardView } from "#simulator/run"
import { findPhrase } from "#ui/board"
import type { Scene } from "../scene.ts"
import type { Canvas } from "../terminal/canvas.ts"
import { style } from "../terminal/theme.ts"
import { afterEffect, isTimed, lastChange, secondsOf, viewAt } from "./growing.ts"
import { paintView, shareRows, viewHeight } from "./paint.ts"
import { paintSequence } from "./sequence.ts"
import { Sheet } from "./sheet.ts"

export interface Moment {
  readonly views: readonly CardView[]
  /** The displayed time of each view, in seconds. */
  readonly times: readonly number[]
  /** The step that the caption shows. If only one view fits, it is the one that pins this step. */
  readonly step: number
  /** A text to highlight wherever it appears. */
  readonly marked?: string | undefined
}

const highlight = (canvas: Canvas, phrase: string): void => {
  for (const [y, row] of canvas.toString().split("\n").entries())
    for (const { index } of findPhrase(row, phrase)) canvas.text(index, y, phrase, style("mark", "bold", "inverse"))
}

export const paintViews = (canvas: Canvas, { views, times, step, marked }: Moment): void => {
  const { width, height } = canvas
  const rowsOf = (some: readonly CardView[]) =>
    shareRows(
      some.map((view) => viewHeight(view, some, width)),
      height,
    )
  const pinned = views.find((view) => pinsOf(view).includes(step))
  const peers = rowsOf(views).length < views.length ? [pinned ?? (views[0] as CardView)] : views
  const heights = rowsOf(peers)
  let y = Math.max(0, height + 1 - sumAll(heights) - heights.length) >> 1
  for (const [nth, view] of peers.entries()) {
    const [rows = 0, now = 0] = [heights[nth], times[views.indexOf(view)]]
    const sheet = new Sheet(canvas.within({ x: 0, y, width, height: rows }))
    if (view.kind !== "sequence") paintView(sheet, isTimed(view) ? viewAt(view, now) : view, peers)
    // A diagram that fits keeps the rows of the whole, so that none moves. A longer one drops its earliest rows as it grows.
    else if (viewHeight(view, [view], width).min <= rows) paintSequence(sheet, view, [view], now)
    else paintView(sheet, viewAt(view, now), [view])
    y += rows + 1
  }
  if (marked !== undefined) highlight(canvas, marked)
}

/** A chart whose axis outlasts its run would seem to fall to 0. `end` is in seconds. */
const endingAt = (view: CardView, end: number): CardView => {
  if (view.kind !== "chart") return view
  const { from, to, every, origin = 0, scale = 1 } = view
  const intervals = Math.floor(((end - origin) * scale - from) / every)
  return intervals > 0 ? { ...view, to: Math.min(to, from + intervals * every) } : view
}

export const momentOf = (scene: Scene): Moment => {
  const { mode, board } = scene
  const now = secondsOf(scene.view.at)
  const views = mode === "over" ? scene.views.map((view) => endingAt(view, now)) : scene.views
  // While time runs, it is rounded, so that most frames can reuse the painted cells.
  const times = views.map((each) => {
    if (!isTimed(each)) return 0
    if (mode === "live" || mode === "replay") return lastChange(each, now)
    return mode === "broken" ? afterEffect(each, now) : now
  })
  return { views, times, step: board.caption?.step ?? 0, marked: board.marked }
}
