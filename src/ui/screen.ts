/** Paints a whole frame: the header, one page with its caption and the timeline, and the keys. Nothing is drawn over anything else. */
import { layOutCaptions } from "#board"
import { paintBoards, paintMarks } from "./board.ts"
import { header, paintHints, timeline } from "./panels/bars.ts"
import { invariants } from "./panels/invariants.ts"
import { paintOverlay } from "./panels/overlays.ts"
import { trace } from "./panels/trace.ts"
import { view } from "./panels/view.ts"
import type { Scene } from "./scene.ts"
import { type Canvas, columnsOf, type Rect, type Size } from "./terminal/canvas.ts"
import { paintCard } from "./views/card.ts"

/** The smallest supported terminal. */
const minSize = { columns: 80, rows: 24 } as const

/** Paints a message instead of the UI if the terminal is too small. Returns whether it is. */
export const paintTooSmall = (canvas: Canvas): boolean => {
  if (canvas.width >= minSize.columns && canvas.height >= minSize.rows) return false
  const text = `terminal too small: ${canvas.width}x${canvas.height}, need ${minSize.columns}x${minSize.rows}`
  canvas.text(Math.max(0, Math.floor((canvas.width - columnsOf(text)) / 2)), Math.floor(canvas.height / 2), text)
  return true
}

/** The rows between the header and the keys. */
export const bodyOf = ({ width, height }: Size): Rect => ({ x: 0, y: 1, width, height: height - 2 })

const pages = { view, trace, invariants }

/** Paints the page with its captions, and the timeline in the last row. */
export const paintBody = (canvas: Canvas, scene: Scene): void => {
  const { width } = canvas
  const height = canvas.height - 1
  const { page, board } = scene
  if (page === "board") paintBoards(canvas.within({ x: 0, y: 0, width, height }), scene.view.boards, board)
  else {
    const { marks, top } = layOutCaptions(scene.view.boards, width, height, board)
    pages[page](canvas.within({ x: 0, y: 0, width, height: top }), scene)
    paintMarks(canvas, marks)
  }
  timeline(canvas.within({ x: 0, y: height, width, height: 1 }), scene)
}

export const paintCardSide = (canvas: Canvas, { card, side }: NonNullable<Scene["card"]>): void => {
  paintCard(canvas, card, side)
}

/** Paints a frame on an empty canvas of the terminal's size. */
export const paintScreen = (canvas: Canvas, scene: Scene): void => {
  if (paintTooSmall(canvas)) return
  const { width, height } = canvas
  const { overlay, card, hints } = scene
  if (overlay === undefined && card !== undefined) canvas.paintCached(paintCardSide, card)
  else {
    header(canvas.within({ x: 0, y: 0, width, height: 1 }), scene)
    if (overlay === undefined) paintBody(canvas.within(bodyOf(canvas)), scene)
    else paintOverlay(canvas.within(bodyOf(canvas)), overlay)
  }
  paintHints(canvas.within({ x: 0, y: height - 1, width, height: 1 }), hints)
}
