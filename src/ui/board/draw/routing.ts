/**
 * Finds a free way for each wire of a board that is no grid. A wire leaves its node sideways, runs up or down in a *lane* of the gutter
 * between two columns, and enters its other node sideways. A wire that has no free way is not drawn.
 */
import { range } from "#simulator/util"
import type { Hop } from "../observe/hops.ts"
import { cellAt, cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"
import { drawWires, type Place, type Wire } from "./wires.ts"

/** Where wires run: between the places of their nodes, within an area whose columns are `gutter` cells apart. */
export interface WireField {
  readonly places: ReadonlyMap<string, Place>
  readonly gutter: number
  readonly area: Rect
}

/** A gutter that is wider than this keeps its lanes 2 cells from the boxes, and not 1. */
const narrowGutter = 7

/** The cell at which a wire meets one side of a place, and the two lanes on that side. Between them runs the line of a partition. */
const portOf = ({ left, right, y }: Place, side: "left" | "right", gutter: number) => {
  const inset = gutter > narrowGutter ? 2 : 1
  const [x, outwards] = side === "right" ? [right, 1] : [left - 1, -1]
  return { x, y, nearLane: x + outwards * inset, farLane: x + outwards * (gutter - 1 - inset) }
}

type Port = ReturnType<typeof portOf>
type Path = readonly Point[]

const throughLane = (start: Port, lane: number, end: Port): Path =>
  cellsAlong([
    [start.x, start.y],
    [lane, start.y],
    [lane, end.y],
    [end.x, end.y],
  ])

/** A path that passes other columns on the row `y`. */
const throughRow = (start: Port, y: number, end: Port): Path =>
  cellsAlong([
    [start.x, start.y],
    [start.farLane, start.y],
    [start.farLane, y],
    [end.farLane, y],
    [end.farLane, end.y],
    [end.x, end.y],
  ])

/** The ways from one place to another, the best first. */
function* waysOf(from: Place, to: Place, { gutter, area }: WireField): Generator<Path> {
  if (from.column === to.column) {
    for (const side of ["right", "left"] as const) {
      const start = portOf(from, side, gutter)
      for (const lane of [start.nearLane, start.farLane]) yield throughLane(start, lane, portOf(to, side, gutter))
    }
    return
  }
  const goesRight = to.column > from.column
  const start = portOf(from, goesRight ? "right" : "left", gutter)
  const end = portOf(to, goesRight ? "left" : "right", gutter)
  if (Math.abs(to.column - from.column) === 1) {
    // Both directions prefer the right lane, which leaves the left one to the wires within a column.
    for (const lane of [start.nearLane, start.farLane].sort((a, b) => b - a)) yield throughLane(start, lane, end)
    return
  }
  const detourOf = (y: number) => Math.abs(y - from.y) + Math.abs(y - to.y)
  const rows = range(area.y, area.y + area.height).sort((a, b) => detourOf(a) - detourOf(b))
  for (const y of rows) yield throughRow(start, y, end)
}

/** Returns a test of whether a cell of an area is free of all that is drawn so far. */
const freeCellsOf = ({ marks, targets }: MarkSheet, area: Rect) => {
  const columns = area.x + area.width
  const isTaken = new Uint8Array(columns * (area.y + area.height))
  const rects = marks.flatMap((mark): readonly Rect[] => (mark.kind === "wire" ? mark.path.map(cellAt) : [mark]))
  for (const { x, y, width, height } of [...rects, ...targets]) {
    // On a page, a title is between two rows.
    const top = Math.round(y)
    for (let row = top; row < top + height; row++)
      isTaken.fill(1, row * columns + x, row * columns + Math.min(columns, x + width))
  }
  return ([x, y]: Point): boolean => x >= area.x && x < columns && isTaken[y * columns + x] === 0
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

/** Draws a wire for each hop that has a way. Earlier hops take precedence. `isMoving` is whether the run plays. */
export const drawHops = (sheet: MarkSheet, hops: readonly Hop[], field: WireField, isMoving = false): void => {
  if (hops.length === 0) return
  const { places } = field
  const isFree = freeCellsOf(sheet, field.area)
  const wires: Wire[] = []
  const wireOf = (hop: Hop, mayTangle: boolean): Wire | undefined => {
    const [from, to] = [places.get(hop.from), places.get(hop.to)]
    // Both nodes must be drawn, and in different places.
    if (from === undefined || to === undefined || (from.column === to.column && from.y === to.y)) return undefined
    for (const path of waysOf(from, to, field)) {
      const wire = { ...hop, path }
      const conflicts = (other: Wire) =>
        crossesOut(wire, other) || crossesOut(other, wire) || (!mayTangle && areTangled(wire, other, places))
      if (path.every(isFree) && !wires.some(conflicts)) return wire
    }
    return undefined
  }
  const crowded: Hop[] = []
  for (const hop of hops) {
    const wire = wireOf(hop, false)
    if (wire !== undefined) wires.push(wire)
    else if (isMoving && hop.dots?.length) crowded.push(hop)
  }
  // A moving dot shows where its wire leads, so that wire may share any lane.
  for (const hop of crowded) {
    const wire = wireOf(hop, true)
    if (wire !== undefined) wires.push(wire)
  }
  drawWires(sheet, wires)
}
