/** Finds a free way for each wire of a board that is no grid. A wire that has none is not drawn. */
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"
import { drawWires, type Hop, type Place, type Wire } from "./trail.ts"

/** The ways from one place to another, the best first. They leave the middle of a gutter to the line of a partition. */
function* waysOf(from: Place, to: Place, gutter: number, area: Rect): Generator<readonly Point[]> {
  const inset = gutter > 7 ? 2 : 1
  /** The cell at which a wire meets a place, and the lanes of the gutter on that side, the nearest first. */
  const sideOf = ({ left, right }: Place, direction: number) => {
    const port = direction > 0 ? right : left - 1
    return [port, [inset, gutter - 1 - inset].map((offset) => port + direction * offset)] as const
  }
  const direction = Math.sign(to.column - from.column)
  for (const side of direction === 0 ? [1, -1] : [direction]) {
    const [[start, lanes], [end, last]] = [sideOf(from, side), sideOf(to, direction === 0 ? side : -side)]
    const through = (...corners: readonly Point[]) => cellsAlong([[start, from.y], ...corners, [end, to.y]])
    if (Math.abs(to.column - from.column) < 2) {
      for (const lane of direction > 0 ? lanes.toReversed() : lanes) yield through([lane, from.y], [lane, to.y])
      continue
    }
    // It passes the columns in between on any free row.
    const detourOf = (y: number) => Math.abs(y - from.y) + Math.abs(y - to.y)
    const rows = Array.from({ length: area.height }, (_, nth) => area.y + nth).sort((a, b) => detourOf(a) - detourOf(b))
    const [first = start, second = end] = [lanes[1], last[1]]
    for (const y of rows) yield through([first, from.y], [first, y], [second, y], [second, to.y])
  }
}

/** Whether a cell of an area is free of all that is drawn so far. */
const freeCellsOf = ({ marks, targets }: MarkSheet, { x, y, width, height }: Rect) => {
  const isTaken = new Uint8Array((x + width) * (y + height))
  const rects = marks.flatMap((mark): readonly Rect[] =>
    mark.kind === "wire" ? mark.path.map(([x, y]) => ({ x, y, width: 1, height: 1 })) : [mark],
  )
  for (const rect of [...rects, ...targets])
    for (let row = Math.round(rect.y); row < Math.round(rect.y) + rect.height; row++)
      isTaken.fill(1, row * (x + width) + rect.x, row * (x + width) + Math.min(x + width, rect.x + rect.width))
  return ([column, row]: Point) => column >= x && column < x + width && isTaken[row * (x + width) + column] === 0
}

const passes = ({ path }: Wire, [x, y]: Point): boolean => path.some((cell) => cell[0] === x && cell[1] === y)

/** Whether one wire ends in a cross that could be taken for that of another, which works. */
const crossesOut = (one: Wire, other: Wire): boolean =>
  one.state === "dropped" && other.state !== "dropped" && passes(other, one.path.at(-1) as Point)

/** Whether two wires touch although they have no box in common. A reader then cannot see which nodes they join. */
const areTangled = (one: Wire, other: Wire, places: ReadonlyMap<string, Place>): boolean => {
  const boxesOf = ({ from, to }: Wire) => [from, to].map((node) => places.get(node)?.box ?? node)
  const theirs = boxesOf(other)
  return !boxesOf(one).some((box) => theirs.includes(box)) && one.path.some((cell) => passes(other, cell))
}

/** Draws hops between the places of their nodes, within an area whose columns are `gutter` cells apart. Earlier hops take precedence. */
export const drawHops = (
  sheet: MarkSheet,
  hops: readonly Hop[],
  places: ReadonlyMap<string, Place>,
  gutter: number,
  area: Rect,
  isMoving = false,
): void => {
  if (hops.length === 0) return
  const isFree = freeCellsOf(sheet, area)
  const wires: Wire[] = []
  /** Adds the wire of a hop on its first way that `isClear`. Returns whether there is one. */
  const route = (hop: Hop, isClear: (wire: Wire) => boolean): boolean => {
    const [from, to] = [places.get(hop.from), places.get(hop.to)]
    if (from === undefined || to === undefined || (from.column === to.column && from.y === to.y)) return false
    for (const path of waysOf(from, to, gutter, area)) {
      const wire = { ...hop, path }
      if (!path.every(isFree) || !isClear(wire)) continue
      if (wires.some((other) => crossesOut(wire, other) || crossesOut(other, wire))) continue
      wires.push(wire)
      return true
    }
    return false
  }
  const crowded = hops.filter((hop) => !route(hop, (wire) => !wires.some((other) => areTangled(wire, other, places))))
  // A moving dot shows where its wire leads, so that wire may share any lane.
  if (isMoving) for (const hop of crowded) if (hop.dots?.length) route(hop, () => true)
  drawWires(sheet, wires)
}
