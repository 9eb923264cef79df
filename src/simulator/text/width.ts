/**
 * Layout in terminal columns. CJK characters and emoji take 2 columns, and combining marks take none. A control character counts as
 * the 1 column that `printable` gives it.
 */
import stringWidth from "string-width"
import { printable } from "./controls.ts"

const graphemes = new Intl.Segmenter("en")

/** Most text is ASCII, which needs no segmentation. */
const ascii = /^[ -~]*$/

/** Nor do Latin letters, punctuation, arrows, lines and shapes, of which each frame of a board has hundreds. */
const narrow = /^[ -~\u00a0-\u00ac\u00ae-\u024f\u2010-\u2027\u2190-\u22ff\u2500-\u25fc⚑✔✕✗]*$/

/** The number of columns that a line takes. */
export const widthOf = (line: string): number => {
  if (ascii.test(line)) return line.length
  const shown = printable(line)
  return narrow.test(shown) ? shown.length : stringWidth(shown)
}

/** Like `widthOf`, for a line with colour codes, which take no columns. */
export const styledWidthOf = (line: string): number => stringWidth(line)

/**
 * Splits a line into one string per terminal column. A wide character is followed by an empty string.
 *
 * @example cellsOf("a東") // ["a", "東", ""]
 */
export const cellsOf = (line: string): string[] => {
  if (ascii.test(line)) return line.split("")
  const shown = printable(line)
  if (narrow.test(shown)) return shown.split("")
  return [...graphemes.segment(shown)].flatMap(({ segment }) =>
    Array.from({ length: widthOf(segment) }, (_, column) => (column === 0 ? segment : "")),
  )
}

/** Appends spaces until the line takes `columns` columns. */
export const padEnd = (line: string, columns: number): string => line + " ".repeat(Math.max(0, columns - widthOf(line)))

/** The longest start of a line that fits in `columns` columns. It never splits a character. */
export const startOf = (line: string, columns: number): string => {
  const cells = cellsOf(line)
  let end = Math.max(0, columns)
  while (cells[end] === "") end--
  return cells.slice(0, end).join("")
}

/** Shortens a line to at most `columns` columns, and marks the cut with `…`. */
export const cut = (line: string, columns: number): string =>
  widthOf(line) <= columns ? line : `${startOf(line, columns - 1)}…`

/** Overwrites a row of cells from column `from` on, and extends the row if needed. A half-covered wide character becomes spaces. */
export const writeCells = (row: string[], from: number, text: string): void => {
  const cells = cellsOf(text)
  if (cells.length === 0) return
  while (row.length < from) row.push(" ")
  for (let at = from; row[at] === ""; at--) row.fill(" ", at - 1, at + 1)
  for (let at = from + cells.length; row[at] === ""; at++) row[at] = " "
  row.splice(from, cells.length, ...cells)
}
