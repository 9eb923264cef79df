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

export interface Plan {
  readonly boxes: readonly Box[]
  readonly boxOf: ReadonlyMap<number, Box>
  /** Whether the layers are stacked vertically. */
  readonly isUpright: boolean
  /** Whether there is room for double-spaced rows and for message labels that are 3 rows high. */
  readonly isAiry: boolean
  /** The nodes without a box. They are listed in the last row. */
  readonly others: readonly number[]
  /** On a map, the cell of each node's location. Its box is placed nearby. */
  readonly pins?: ReadonlyMap<number, Point>
}

/** Returns the number of cells in which two rectangles overlap. */
export const overlap = (a: Rect, b: Rect): number =>
  Math.max(0, Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)) *
  Math.max(0, Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y))
