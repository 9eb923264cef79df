/** Builds the texts and the rows of a board. They are nested tuples, and these functions name their parts. */
import type { BoardRow, BoardText, Colour, TextSpan } from "./board-model.ts"

/** A text with shorter forms. The layout takes the first form that fits. */
export const longOrShort = (long: string, ...shorter: readonly string[]): BoardText => [long, ...shorter]

/** A text that the layout omits if it does not fit. */
export const ifRoom = (text: string): BoardText => longOrShort(text, "")

/** A part of a line, in one colour. */
export const span = (text: BoardText, colour?: Colour): TextSpan => (colour === undefined ? [text] : [text, colour])

export const bold = (text: BoardText, colour: Colour): TextSpan => [text, colour, "bold"]

/** A span that has the colour as its background. */
export const chip = (text: BoardText, colour: Colour): TextSpan => [text, colour, "chip"]

/** A row that has only text, from its left edge. */
export const line = (...spans: readonly TextSpan[]): BoardRow => ({ left: spans })

/** A row that has one text in one colour. */
export const textRow = (text: BoardText, colour?: Colour): BoardRow => line(span(text, colour))

/** A row that the layout omits if its column is too tall. Rows of a higher `rank` go first. */
export const droppable = (rank: 1 | 2 | 3, row: BoardRow): BoardRow => ({ ...row, drop: rank })

/** A blank line, which is the first to go if its column is too tall. */
export const spacer: BoardRow = droppable(3, {})

/** "load ■■■ 40 %". The bar is full at a share of 1, and the number can exceed 100 %. */
export const percentRow = (label: BoardText, share: number, bar: Colour, number: Colour = "dim"): BoardRow => ({
  left: [span(label, "dim")],
  meter: [[Math.min(1, share), bar]],
  right: [span(`${Math.round(100 * share)} %`.padStart(6), number)],
})
