/** Compact formatting of speeds, and fitting text into a given width. */

import { startOf } from "#simulator/text"
import { clamp } from "#simulator/util"
import { columnsOf } from "./terminal/canvas.ts"
import { glyphs } from "./terminal/glyphs.ts"

/** Formats a factor on the speed: `1×`, `1/8×`. */
export const formatSpeed = (speed: number): string =>
  speed < 1 ? `1/${Math.round(1 / speed)}×` : `${Math.round(speed)}×`

/** Returns the first alternative that fits in `width` columns, or the last one if none fits. */
export const firstThatFits = (alternatives: readonly string[], width: number): string =>
  alternatives.find((text) => columnsOf(text) <= width) ?? alternatives.at(-1) ?? ""

/** Truncates text to `width` columns with an ellipsis. It never splits a number, which would show a wrong value. */
export const truncate = (text: string, width: number): string => {
  if (columnsOf(text) <= width) return text
  const kept = startOf(text, width - 1)
  const isSplit = /\d$/.test(kept) && /^\d/.test(text.slice(kept.length))
  return `${isSplit ? kept.replace(/\d+$/, "") : kept}${glyphs.ellipsis}`
}

/** Fewer common words than this, such as "The primary", are still needed as the subject. */
const minCommonWords = 3

/** Truncates one of several texts. A start that it shares with another one goes first, so that the words that distinguish it remain. */
export const truncateAmong = (text: string, all: readonly string[], width: number): string => {
  if (columnsOf(text) <= width) return text
  const words = text.split(" ")
  const commonWith = (other: readonly string[]) => words.findIndex((word, nth) => word !== other[nth])
  const common = Math.max(...all.map((other) => commonWith(other.split(" "))))
  return truncate(common < minCommonWords ? text : `${glyphs.ellipsis} ${words.slice(common).join(" ")}`, width)
}

/** Returns the first visible row of a scrolling list, so that the selected row is centred where possible. */
export const firstVisible = (rows: number, chosen: number, height: number): number =>
  clamp(chosen - Math.floor(height / 2), 0, rows - height)
