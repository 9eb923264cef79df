/** SVG paths for the symbols that fonts render inconsistently, in a cell of 9 by 18 units. */

export const cellWidth = 9
export const cellHeight = 18

/** How a path is drawn: filled, or stroked with one of these line widths. */
export type Stroke = "fill" | "thin" | "heavy" | "sign" | "speck"

export interface GlyphShape {
  readonly stroke: Stroke
  /** The path of `count` adjacent copies. `x` and `y` are the top left corner of the first cell. */
  readonly path: (x: number, y: number, count: number) => string
}

/** A shape that is drawn once for each cell. */
export const single = (stroke: Stroke, path: (x: number, y: number) => string): GlyphShape => ({
  stroke,
  path: (x, y, count) => Array.from({ length: count }, (_, cell) => path(x + cell * cellWidth, y)).join(""),
})

const filled = (outline: string, x0: number, y0: number): GlyphShape =>
  single("fill", (x, y) => `M${x + x0} ${y + y0}${outline}z`)

const drawn = (outline: string, x0: number, y0: number): GlyphShape =>
  single("sign", (x, y) => `M${x + x0} ${y + y0}${outline}`)

const ring = (radius: number): string =>
  `a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`

const shapes: Readonly<Record<string, GlyphShape>> = {
  "·": single("speck", (x, y) => `M${x + cellWidth / 2} ${y + cellHeight / 2}h0`),
  "•": filled(ring(2), 2.5, 9),
  "●": filled(ring(3.8), 0.7, 9),
  "○": drawn(ring(3.2), 1.3, 9),
  "■": filled("h7v7h-7", 1, 5.5),
  "◆": filled("l4.2 4.6l-4.2 4.6l-4.2 -4.6", 4.5, 4.4),
  "▲": filled("l4.2 8h-8.4", 4.5, 5),
  "▼": filled("l4.2 -8h-8.4", 4.5, 13),
  "▸": filled("l5 4l-5 4", 2, 5),
  "◂": filled("l-5 4l5 4", 7, 5),
  "▾": filled("l4 5l4 -5", 0.5, 6.5),
  "✗": drawn("l6 7m0 -7l-6 7", 1.5, 5.5),
  "✔": drawn("l2.4 3.2l4.4 -7.2", 1.1, 9.3),
  "≠": drawn("h6m-6 3.6h6m-5.2 2.8l4.4 -9.2", 1.5, 7.2),
  "‖": drawn("v9m3 -9v9", 3, 4.5),
}

/** The shape of a symbol, or undefined if it is drawn as text. */
export const shapeOf = (glyph: string): GlyphShape | undefined => shapes[glyph]
