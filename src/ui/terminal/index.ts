/** The entry point for rendering a canvas without a terminal. */

export { attributesOf } from "./ansi.ts"
export { Canvas, columnsOf } from "./canvas.ts"
export { backgroundOf, hue, type StyleId, showsOnBlank, type Theme, type Token, themes, tokenOf } from "./theme.ts"
