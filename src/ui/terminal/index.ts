/** The entry point for rendering a canvas without a terminal. */
export { Canvas, columnsOf, type Float } from "./canvas.ts"
export { inkOf } from "./ansi.ts"
export { type StyleId, showsOnBlank, type Theme, themes, tokenOf } from "./theme.ts"
