/** Compact formatting of speeds and node names, and fitting text into a given width. */

import type { NodeInfo } from "#simulator/run"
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
  const kept = text.slice(0, Math.max(0, width - 1))
  const isSplit = /\d$/.test(kept) && /^\d/.test(text.slice(kept.length))
  return `${isSplit ? kept.replace(/\d+$/, "") : kept}${glyphs.ellipsis}`
}

type Named = Pick<NodeInfo, "id" | "part">

/** Returns a node's name without its part: `s1` for `shards.s1`. */
export const shortName = ({ id, part }: Named): string => (part === "" ? id : id.slice(part.length + 1))

/** Formats a link. A shared part is named only once: `shards.s1→s2`. */
export const formatLink = (from: Named, to: Named): string =>
  `${from.id}→${from.part === to.part ? shortName(to) : to.id}`

/** Returns the first visible row of a scrolling list, so that the selected row is centred where possible. */
export const firstVisible = (rows: number, chosen: number, height: number): number =>
  clamp(chosen - Math.floor(height / 2), 0, rows - height)
