/** The screen without a terminal: a controller, and what its user would see. For recordings, and to measure what a frame costs. */
import type { Controller } from "../controller.ts"
import { paintGrowing } from "../growing/paint.ts"
import type { Player } from "../growing/player.ts"
import type { Guide } from "../lesson/guide.ts"
import { paintLesson } from "../lesson/paint.ts"
import { paintScreen } from "../screen.ts"
import { Canvas } from "../terminal/canvas.ts"

export { Controller } from "../controller.ts"
export { Game } from "../growing/game.ts"
export { Player } from "../growing/player.ts"
export { helpLines } from "../keys.ts"
export { Guide } from "../lesson/guide.ts"
export { Presenter } from "../lesson/presenter.ts"
/** How the land of a map is written down, for whoever writes it anew. */
export { farthest, letters, westernmost } from "../panels/earth/rings.ts"
export { Session } from "../session/session.ts"

export const frameOf = (
  controller: Controller,
  columns: number,
  rows: number,
  canvas = new Canvas(columns, rows),
): Canvas => {
  paintScreen(canvas, controller.scene())
  return canvas
}

/** What somebody sees who lets a site grow. */
export const growingFrameOf = (player: Player, columns: number, rows: number): Canvas => {
  const canvas = new Canvas(columns, rows)
  paintGrowing(canvas, player.sight(false))
  return canvas
}

/** What somebody sees who takes a lesson. */
export const lessonFrameOf = (guide: Guide, columns: number, rows: number): Canvas => {
  const canvas = new Canvas(columns, rows)
  paintLesson(canvas, guide.sight())
  return canvas
}
