/** The paths of messages: curves between the edges of boxes, with a separate lane for each direction. */
import type { Rect } from "../terminal/canvas.ts"
import { linkKey } from "./dry-run.ts"
import type { Point, StageLayout } from "./geometry.ts"

/** A quadratic Bézier curve. */
export interface Path {
  readonly from: Point
  readonly bend: Point
  readonly to: Point
  /** How far the path bends around obstacles. It is 0 for a straight path. */
  readonly detour: number
}

/** Returns the point at a fraction (0 to 1) of a path. */
export const along = ({ from, bend, to }: Omit<Path, "detour">, share: number): Point => {
  const [a, b, c] = [(1 - share) ** 2, 2 * share * (1 - share), share ** 2]
  return { x: a * from.x + b * bend.x + c * to.x, y: a * from.y + b * bend.y + c * to.y }
}

/** Returns the distance from a point to a path, in rows. */
export const distance = (path: Path, { x, y }: Point): number =>
  Math.min(
    ...Array.from({ length: 41 }, (_, nth) => {
      const point = along(path, nth / 40)
      return Math.hypot((point.x - x) / 2, point.y - y)
    }),
  )

const middleOf = ({ x, y, width, height }: Rect): Point => ({ x: x + (width - 1) / 2, y: y + (height - 1) / 2 })

const covers = ({ x, y, width, height }: Rect, point: Point): boolean =>
  point.x >= x - 1 && point.x <= x + width && point.y >= y - 0.4 && point.y <= y + height - 0.6

/** Returns a node's box, and the row at which paths attach to it. */
const anchorOf = ({ boxOf, isSpacious }: StageLayout, node: number, roleOf: (node: number) => string) => {
  const box = boxOf.get(node)
  if (box === undefined) return undefined
  const { rect, kind, nodes } = box
  const roles = [...new Set(nodes.map(roleOf))]
  const row = kind === "rows" ? nodes.indexOf(node) : kind === "roles" ? roles.indexOf(roleOf(node)) : undefined
  const y =
    row === undefined
      ? rect.y + (rect.height - 1) / 2
      : rect.y + 1 + Math.min(isSpacious ? 2 * Math.max(0, row) + 1 : Math.max(0, row), rect.height - 3)
  return { rect, y }
}

/** Returns the endpoints of a path, on the facing sides of two boxes. */
const endsOf = (
  plan: StageLayout,
  a: { readonly rect: Rect; readonly y: number },
  b: typeof a,
): readonly [Point, Point] => {
  const [here, there] = [middleOf(a.rect), middleOf(b.rect)]
  const [right, down] = [there.x > here.x, there.y > here.y]
  const apartX = right ? b.rect.x - (a.rect.x + a.rect.width) : a.rect.x - (b.rect.x + b.rect.width)
  const apartY = down ? b.rect.y - (a.rect.y + a.rect.height) : a.rect.y - (b.rect.y + b.rect.height)
  if (apartX >= 5 && (!plan.isVertical || apartY < 1)) {
    // Messages that travel right use the upper lane.
    const lane = ({ height }: Rect) => (height > 3 ? 0.8 : height > 2 ? 0.5 : 0)
    const side = right ? -1 : 1
    return [
      { x: right ? a.rect.x + a.rect.width : a.rect.x - 1, y: a.y + side * lane(a.rect) },
      { x: right ? b.rect.x - 1 : b.rect.x + b.rect.width, y: b.y + side * lane(b.rect) },
    ]
  }
  if (apartY < 1) return [here, there]
  const side = down ? -1 : 1
  const lane = ({ width }: Rect) => Math.min(5, width / 4)
  return [
    { x: here.x + side * lane(a.rect), y: down ? a.rect.y + a.rect.height : a.rect.y - 1 },
    { x: there.x + side * lane(b.rect), y: down ? b.rect.y - 1 : b.rect.y + b.rect.height },
  ]
}

/** The candidate bends of a path, as fractions of its length. */
const bends = [0, 0.15, -0.15, 0.35, -0.35, 0.6, -0.6, 0.9, -0.9]

/** On a map, a path is an arc between two locations. */
const arc = (from: Point, to: Point): Path => {
  const far = Math.hypot((to.x - from.x) / 2, to.y - from.y)
  return { from, to, bend: { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 - far * 0.45 }, detour: 0 }
}

const route = (plan: StageLayout, from: number, to: number, roleOf: (node: number) => string): Path | undefined => {
  const [here, there] = [plan.pins?.get(from), plan.pins?.get(to)]
  if (here !== undefined && there !== undefined)
    return here.x === there.x && here.y === there.y ? undefined : arc(here, there)
  const [a, b] = [anchorOf(plan, from, roleOf), anchorOf(plan, to, roleOf)]
  if (a === undefined || b === undefined || a.rect === b.rect) return undefined
  const [start, end] = endsOf(plan, a, b)
  const others = plan.boxes.filter(({ rect }) => rect !== a.rect && rect !== b.rect)
  const paths = bends.map((bend) => {
    const path = {
      from: start,
      to: end,
      bend: {
        x: (start.x + end.x) / 2 - (end.y - start.y) * bend * 2,
        y: (start.y + end.y) / 2 + ((end.x - start.x) / 2) * bend,
      },
      detour: Math.abs(bend),
    }
    let cost = path.detour * 2
    for (let share = 0.04; share < 1; share += 0.04) {
      const point = along(path, share)
      if (others.some(({ rect }) => covers(rect, point))) cost += 1
      if (point.y < 0 || point.x < 0) cost += 3
    }
    return { path, cost }
  })
  return paths.reduce((best, each) => (each.cost < best.cost - 0.01 ? each : best)).path
}

/** A cache of the paths of a layout. Nodes that share a box have no path. */
export class Paths {
  readonly #plan: StageLayout
  readonly #roleOf: (node: number) => string
  readonly #cache = new Map<number, Path | undefined>()

  constructor(plan: StageLayout, roleOf: (node: number) => string) {
    this.#plan = plan
    this.#roleOf = roleOf
  }

  /** Returns the point that represents a node in its box. */
  anchorOf(node: number): Point | undefined {
    const door = anchorOf(this.#plan, node, this.#roleOf)
    return door === undefined ? undefined : { x: middleOf(door.rect).x, y: door.y }
  }

  of(from: number, to: number): Path | undefined {
    const key = linkKey(from, to)
    if (!this.#cache.has(key)) this.#cache.set(key, route(this.#plan, from, to, this.#roleOf))
    return this.#cache.get(key)
  }
}
