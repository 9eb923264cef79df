/** Test helpers that render one component and read the cells back. */
import type { FunctionComponent } from "react"
import type { Scene, SceneProps } from "../../../src/ui/scene.ts"
import type { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { type ColourRole, tokenOf } from "../../../src/ui/terminal/theme.ts"
import { canvasOf } from "../../tools/ink-frame.ts"

export const paint = (component: FunctionComponent<SceneProps>, scene: Scene, width: number, height: number): Canvas =>
  canvasOf(component, { scene, width, height })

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
