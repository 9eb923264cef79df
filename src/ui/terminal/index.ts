/** The entry point for rendering without a terminal: the canvas and the colours. */

export { Canvas } from "./canvas.ts"
export { hue, type Theme, type Token, themes } from "./theme.ts"
