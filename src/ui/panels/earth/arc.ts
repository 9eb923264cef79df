/** Arcs between places. They bend north, as great circles do in this projection. */
import type { Degrees } from "./rings.ts"

/** The height of an arc, as a fraction of its length. */
const bend = 0.22

/** Returns the point at a fraction (0 to 1) of the arc between two dots. */
export const onArc = ([fromX, fromY]: Degrees, [toX, toY]: Degrees, share: number): Degrees => {
  const length = Math.hypot(toX - fromX, toY - fromY)
  const lift = 4 * share * (1 - share) * bend * length
  return [fromX + (toX - fromX) * share, Math.max(0, fromY + (toY - fromY) * share - lift)]
}

/** Returns the number of dots needed to draw an arc. */
export const lengthOf = ([fromX, fromY]: Degrees, [toX, toY]: Degrees): number =>
  Math.ceil(1.2 * Math.max(Math.abs(toX - fromX), Math.abs(toY - fromY), Math.hypot(toX - fromX, toY - fromY)))
