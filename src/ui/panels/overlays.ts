/** Paints the overlays, which are boxes on top of the panels: menus, pages, toasts and the progress bar. */
import type { Canvas, Frame, Rect } from "../terminal/canvas.ts"

/** A box expands over margins of at most this many columns, because nothing readable fits in them. */
const scrap = 3

/** Centres a rectangle of the given size in `within`, and limits it to that area. */
export const centred = (within: Rect, size: { readonly width: number; readonly height: number }): Rect => {
  const width = size.width + 2 * scrap >= within.width ? within.width : size.width
  const height = Math.min(within.height, size.height)
  return {
    x: within.x + Math.floor((within.width - width) / 2),
    y: within.y + Math.floor((within.height - height) / 2),
    width,
    height,
  }
}

/** Clears a rectangle and draws a box. Returns the inner canvas, with one column of padding on each side. */
export const over = (canvas: Canvas, rect: Rect, frame: Frame): Canvas => {
  canvas.clear({ ...rect, x: rect.x - 1, width: rect.width + 2 })
  const inside = canvas.box(rect, frame)
  return inside.within({ x: 1, y: 0, width: inside.width - 2, height: inside.height })
}
