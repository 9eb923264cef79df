/** Keyboard navigation */
import type { Point } from "./geometry.ts"

export type Direction = "left" | "right" | "up" | "down"

/** The ratio of a cell's height to its width. */
const aspect = 2

/** Returns the nearest node in a direction. Sideways distance counts double. */
export const nearest = (
  from: Point,
  points: Iterable<readonly [node: number, point: Point]>,
  direction: Direction,
): number | undefined => {
  let best: { readonly node: number; readonly cost: number } | undefined
  for (const [node, { x, y }] of points) {
    const [right, down] = [x - from.x, (y - from.y) * aspect]
    const ahead = { left: -right, right, up: -down, down }[direction]
    const beside = direction === "left" || direction === "right" ? Math.abs(down) : Math.abs(right)
    const cost = ahead + 2 * beside
    if (ahead > 0.5 && cost < (best?.cost ?? Number.POSITIVE_INFINITY)) best = { node, cost }
  }
  return best?.node
}
