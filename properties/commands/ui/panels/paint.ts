/** Test helpers that paint a panel on its own canvas and read the cells back. */
import type { Panel } from "../../../../src/ui/panels/panel.ts"
import type { Scene } from "../../../../src/ui/scene.ts"
import { Canvas } from "../../../../src/ui/terminal/canvas.ts"
import { type ColourRole, tokenOf } from "../../../../src/ui/terminal/theme.ts"

export const paint = (panel: Panel, scene: Scene, width: number, height: number): Canvas => {
  const canvas = new Canvas(width, height)
  panel(canvas, scene)
  return canvas
}

export const rowsOf = (canvas: Canvas): readonly string[] => canvas.toString().split("\n")

/** Returns the colour token of a cell. */
export const tokenAt = (canvas: Canvas, x: number, y: number): ColourRole =>
  tokenOf(canvas.styles[y * canvas.width + x] ?? 0)

/** Returns the position of text on a canvas. Throws if the text is missing. */
export const find = (canvas: Canvas, text: string): { readonly x: number; readonly y: number } => {
  const y = rowsOf(canvas).findIndex((row) => row.includes(text))
  if (y < 0) throw new Error(`there is no ${JSON.stringify(text)} in\n${canvas.toString()}`)
  return { x: rowsOf(canvas)[y]?.indexOf(text) ?? -1, y }
}

/** Returns the colour token of the first cell of some text. */
export const tokenOfText = (canvas: Canvas, text: string): ColourRole => {
  const { x, y } = find(canvas, text)
  return tokenAt(canvas, x, y)
}
