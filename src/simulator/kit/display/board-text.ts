/** Builds the texts of a board. They are nested tuples, and these functions name their parts. */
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
