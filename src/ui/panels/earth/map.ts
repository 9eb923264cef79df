/** A world map of any size, in braille dots: decoding the coastlines, projecting places, rasterizing land, and drawing arcs. */
import { memoized } from "../../deep-equal.ts"
import type { Style } from "../../terminal/theme.ts"
import { BrailleCanvas, dotsPerColumn, dotsPerRow } from "../braille.ts"
import { coast } from "./coast.ts"

/** The latitude range of the map, in degrees. It omits the sparsely populated polar regions. */
const north = 76
const south = -54

/** The size of a map, in cells. */
export interface Extent {
  readonly width: number
  readonly height: number
}

/** The layers of the map, in painting order. */
export type MapLayer = readonly [inside: BrailleCanvas, coast: BrailleCanvas]

/** Projects a place to dot coordinates, which may be fractional. */
export const project = ([east, latitude]: Degrees, { width, height }: Extent): Degrees => {
  const around = (((east - westernmost) % 360) + 360) % 360
  return [(around / 360) * width * dotsPerColumn, ((north - latitude) / (north - south)) * height * dotsPerRow]
}

/** Returns the columns at which a row of dots crosses the coastlines, in ascending order. */
const crossings = (row: number, outlines: readonly (readonly Degrees[])[]): readonly number[] => {
  const middle = row + 0.5
  const columns: number[] = []
  for (const outline of outlines) {
    for (const [nth, [x, y]] of outline.entries()) {
      const [nextX, nextY] = outline[(nth + 1) % outline.length] as Degrees
      if (y <= middle !== nextY <= middle) columns.push(x + ((middle - y) / (nextY - y)) * (nextX - x))
    }
  }
  return columns.sort((a, b) => a - b)
}

/** Land is stippled: one dot in this many is drawn, on every second row, in a staggered pattern. */
const sparse = 4

const rasterize = (extent: Extent): MapLayer => {
  const columns = extent.width * dotsPerColumn
  const rows = extent.height * dotsPerRow
  // Do not wrap longitudes here, so that a polygon that crosses the map's edge stays in one piece.
  const outlines = coastlines.map((ring) =>
    ring.map(([east, latitude]): Degrees => {
      const [, y] = project([0, latitude], extent)
      return [((east - westernmost) / 360) * columns, y]
    }),
  )
  const land = Array.from({ length: rows }, (_, row) => {
    const isLand = new Uint8Array(columns)
    const edges = crossings(row, outlines)
    for (let nth = 0; nth + 1 < edges.length; nth += 2) {
      const [from, to] = [edges[nth], edges[nth + 1]].map((column = 0) => Math.max(0, Math.round(column)))
      isLand.fill(1, from, to)
    }
    return isLand
  })
  const inside = new BrailleCanvas()
  const coast = new BrailleCanvas()
  for (const [row, isLand] of land.entries()) {
    for (let column = 0; column < columns; column++) {
      if (isLand[column] !== 1) continue
      // The edge of the map is not a coast.
      const isSea = (x: number, y: number) => x >= 0 && x < columns && y >= 0 && y < rows && land[y]?.[x] !== 1
      const isCoast =
        isSea(column - 1, row) || isSea(column + 1, row) || isSea(column, row - 1) || isSea(column, row + 1)
      if (isCoast) coast.put(column, row, "coast")
      else if (row % 2 === 0 && (column + row) % sparse === 0) inside.put(column, row, "land")
    }
  }
  return [inside, coast]
}

/** Many frames are drawn at the same size. */
export const landOf = memoized(rasterize)

// Arcs between places. They bend north, as great circles do in this projection.

/** The height of an arc, as a fraction of its length. */
const bend = 0.22

/** Returns the point at a fraction (0 to 1) of the arc between two dots. */
const onArc = ([fromX, fromY]: Degrees, [toX, toY]: Degrees, share: number): Degrees => {
  const length = Math.hypot(toX - fromX, toY - fromY)
  const lift = 4 * share * (1 - share) * bend * length
  return [fromX + (toX - fromX) * share, Math.max(0, fromY + (toY - fromY) * share - lift)]
}

/** Returns the number of dots needed to draw an arc. */
const arcLength = ([fromX, fromY]: Degrees, [toX, toY]: Degrees): number =>
  Math.ceil(1.2 * Math.max(Math.abs(toX - fromX), Math.abs(toY - fromY), Math.hypot(toX - fromX, toY - fromY)))

/** The length of a dash, in dots. */
const dash = 3

export const drawArc = (dots: BrailleCanvas, from: Degrees, to: Degrees, look: Style, isDashed: boolean): void => {
  const steps = arcLength(from, to)
  for (let step = 0; step <= steps; step++) {
    if (isDashed && Math.floor(step / dash) % 2 === 1) continue
    const [x, y] = onArc(from, to, step / Math.max(1, steps))
    dots.put(Math.round(x), Math.round(y), look)
  }
}

// Each coastline is a polygon, delta-encoded on a grid of half degrees with two letters per step. The first step starts at 0° N, 0° E.

/** Longitude and latitude, in degrees. */
export type Degrees = readonly [east: number, north: number]

/** The longitude of the map's left edge, in the Bering Strait. */
export const westernmost = -169

export const mapBounds = { north, south, west: westernmost }

/** The alphabet of the encoding. The middle letter means a step of 0. */
export const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-"

/** A step of this size or more, in either direction, continues in the next pair of letters. */
export const maxStep = alphabet.length / 2 - 1

const stepOf = new Map([...alphabet].map((letter, nth) => [letter, nth - alphabet.length / 2]))

const decodeRing = (ring: string): readonly Degrees[] => {
  const points: Degrees[] = []
  let [x, y] = [0, 0]
  for (let at = 0; at < ring.length; at += 2) {
    const east = stepOf.get(ring[at] ?? "") ?? 0
    const north = stepOf.get(ring[at + 1] ?? "") ?? 0
    x += east
    y += north
    if (Math.abs(east) < maxStep && Math.abs(north) < maxStep) points.push([x / 2, y / 2])
  }
  return points
}

export const coastlines: readonly (readonly Degrees[])[] = coast.map(decodeRing)
