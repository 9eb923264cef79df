/** The page of the scenario's views, as far as the run has got. The servers are in one row above them, so that one can still be crashed. */
import { pinsOf } from "#report"
import type { CardView } from "#run"
import type { Scene } from "../scene.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { isTimed, lastChange, viewAt } from "../views/growing.ts"
import { paintSequence } from "../views/sequence.ts"
import { Sheet, sum } from "../views/sheet.ts"
import { paintView, shareRows, viewHeight } from "../views/view.ts"
import type { Panel } from "./panel.ts"

interface Moment {
  readonly views: readonly CardView[]
  /** The displayed time of each view, in seconds. */
  readonly times: readonly number[]
  /** The step that the caption shows. If only one view fits, it is the one that pins this step. */
  readonly step: number
}

const paintViews = (canvas: Canvas, { views, times, step }: Moment): void => {
  const { width, height } = canvas
  const rowsOf = (some: readonly CardView[]) =>
    shareRows(
      some.map((view) => viewHeight(view, some, width)),
      height,
    )
  const pinned = views.find((view) => pinsOf(view).includes(step))
  const peers = rowsOf(views).length < views.length ? [pinned ?? (views[0] as CardView)] : views
  const heights = rowsOf(peers)
  let y = Math.max(0, height + 1 - sum(heights) - heights.length) >> 1
  for (const [nth, view] of peers.entries()) {
    const [rows = 0, now = 0] = [heights[nth], times[views.indexOf(view)]]
    const sheet = new Sheet(canvas.within({ x: 0, y, width, height: rows }))
    if (view.kind !== "sequence") paintView(sheet, isTimed(view) ? viewAt(view, now) : view, peers)
    // A diagram that fits keeps the rows of the whole, so that none moves. A longer one drops its earliest rows as it grows.
    else if (viewHeight(view, [view], width).min <= rows) paintSequence(sheet, view, [view], now)
    else paintView(sheet, viewAt(view, now), [view])
    y += rows + 1
  }
}

const states = {
  up: [glyphs.alive, "", "ok"],
  paused: [glyphs.paused, " frozen", "warn"],
  stopping: [glyphs.paused, " stopping", "warn"],
  down: [glyphs.down, " down", "bad"],
} as const

/** Paints the servers in one row. If they do not fit, it shows those around the selected one. */
const paintServers = (canvas: Canvas, { view, board }: Scene): void => {
  const all = view.cast.flatMap(({ id, client }, node) => {
    const [glyph, word, look] = states[view.healthOf(node)]
    return client ? [] : { isSelected: id === board.selected, glyph, look, name: ` ${id}${word}` }
  })
  const chosen = all.findIndex(({ isSelected }) => isSelected)
  let [from, to, x] = [0, all.length, 0]
  while (to - from > 1 && sum(all.slice(from, to).map(({ name }) => columnsOf(name) + 3)) > canvas.width - 6) {
    if (chosen < to - 1) to--
    else from++
  }
  for (const { isSelected, glyph, look, name } of all.slice(from, to)) {
    if (isSelected) canvas.put(x + 1, 0, glyphs.cursor, "mark")
    canvas.put(x + 2, 0, glyph, look)
    x += 3 + canvas.text(x + 3, 0, name, isSelected ? "mark" : look === "ok" ? "dim" : look)
  }
  if (to - from < all.length) canvas.text(x + 2, 0, `+${all.length - to + from}`, "dim")
}

export const view: Panel = (canvas, scene) => {
  const { views, mode, board } = scene
  // Views have times in seconds, which may be rounded up by less than a microsecond.
  const now = (scene.view.at + 0.5) / 1_000_000
  // While time runs, it is rounded, so that most frames can reuse the painted cells.
  const times = views.map((each) =>
    !isTimed(each) ? 0 : mode === "live" || mode === "replay" ? lastChange(each, now) : now,
  )
  paintServers(canvas, scene)
  const top = canvas.height > 24 ? 2 : 1
  canvas
    .within({ x: 1, y: top, width: canvas.width - 2, height: canvas.height - top })
    .paintCached(paintViews, { views, times, step: Number(board.caption?.label ?? 0) })
}
