import { columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"

/** Returns the first alternative that fits in `width` columns, or the last one if none fits. */
export const fitting = (ways: readonly string[], width: number): string =>
  ways.find((words) => columnsOf(words) <= width) ?? ways.at(-1) ?? ""

/** Truncates text to `width` columns with an ellipsis. It never splits a number, which would show a wrong value. */
export const clipped = (words: string, width: number): string => {
  if (columnsOf(words) <= width) return words
  const kept = words.slice(0, Math.max(0, width - 1))
  const isSplit = /\d$/.test(kept) && /^\d/.test(words.slice(kept.length))
  return `${isSplit ? kept.replace(/\d+$/, "") : kept}${glyphs.ellipsis}`
}
