/** Each node's name has a fixed colour. */

import type { NodeInfo } from "#run"
import { memoized } from "../deep-equal.ts"
import { nameOf } from "../node-names.ts"
import type { NodeView } from "../session/view.ts"
import type { Canvas } from "../terminal/canvas.ts"
import { hue, type Token } from "../terminal/theme.ts"

const arrow = "→"

export const hueOf = ({ index }: Pick<NodeView, "index">): Token => hue(index)

/** Returns a lookup from node id to colour. Unknown ids are dim. */
export const hues = memoized((cast: readonly NodeInfo[]): ((id: string) => Token) => {
  const known = new Map(cast.map(({ id }, index) => [id, hueOf({ index })]))
  return (id) => known.get(id) ?? "dim"
})

/** Paints `n1` or `n1→n2` in at most `width` columns, with each name in its colour. The second name may omit its part. */
export const paintWho = (
  canvas: Canvas,
  x: number,
  y: number,
  who: string,
  hueOfId: (id: string) => Token,
  width: number,
): void => {
  let taken = 0
  const [from = "", to] = who.split(arrow)
  const part = from.slice(0, from.indexOf(".") + 1)
  taken += canvas.text(x, y, from, hueOfId(from), width)
  if (to === undefined) return
  taken += canvas.text(x + taken, y, arrow, "dim", width - taken)
  canvas.text(x + taken, y, to, hueOfId(to.includes(".") ? to : part + to), width - taken)
}

/** Returns the width of the longest possible link name. */
export const wayWidth = memoized((cast: readonly NodeInfo[]): number => {
  const longest = (names: readonly string[]): number => names.reduce((most, name) => Math.max(most, name.length), 0)
  return longest(cast.map(({ id }) => id)) + longest(cast.map(nameOf)) + arrow.length
})
