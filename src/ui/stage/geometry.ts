/** The geometry of the cluster view: points, boxes, the computed layout, and neighbour search. */
import type { Rect } from "../terminal/canvas.ts"

/** A position in cells. The coordinates may be fractional. */
export interface Point {
  readonly x: number
  readonly y: number
}

/** The box of one node or client, or of a group. */
export interface Box {
  readonly title: string
  readonly nodes: readonly number[]
  /** A `rows` box has a row for each node, and a `roles` box has a row for each role. */
  readonly kind: "client" | "node" | "rows" | "roles"
  readonly rect: Rect
}

export interface StageLayout {
  readonly boxes: readonly Box[]
  readonly boxOf: ReadonlyMap<number, Box>
  /** Whether the layers are stacked vertically. */
  readonly isVertical: boolean
  /** Whether there is room for double-spaced rows and for message labels that are 3 rows high. */
  readonly isSpacious: boolean
  /** The nodes without a box. They are listed in the last row. */
  readonly others: readonly number[]
  /** On a map, the cell of each node's location. Its box is placed nearby. */
  readonly pins?: ReadonlyMap<number, Point>
}

/** Returns the number of cells in which two rectangles overlap. */
export const overlap = (a: Rect, b: Rect): number =>
  Math.max(0, Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)) *
  Math.max(0, Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y))

// Keyboard navigation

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
