/** The `Panel` type, a pure function that paints a scene on a canvas, and helpers for borders and scrolling. */
import type { Scene } from "../scene.ts"
import type { Canvas } from "../terminal/canvas.ts"
import type { Style } from "../terminal/theme.ts"

export type Panel = (canvas: Canvas, scene: Scene) => void

/** Paints the border of a list, with its name and a badge. Returns the inner canvas. */
export const framed = (canvas: Canvas, title: string, badge: string, badgeStyle: Style): Canvas =>
  canvas.box({ x: 0, y: 0, width: canvas.width, height: canvas.height }, { title, badge, badgeStyle, focused: true })

/** Returns the first visible row of a scrolling list, so that the selected row is centred where possible. */
export const firstVisible = (rows: number, chosen: number, height: number): number =>
  Math.max(0, Math.min(rows - height, chosen - Math.floor(height / 2)))
