/** Draws regions, their users and the traffic between them on a world map, as SVG. */
import type { Point, Rect } from "#board"
import type { WorldMapView } from "#run"
import { clamp, coastlines, inkOf, mapBounds, range } from "#ui/views"
import { type Drawing, labelOf, markup } from "./drawing.ts"

const { north, south, west } = mapBounds
/** Islands with fewer corners than this are left out. */
const minCorners = 16
/** The map shows at least this many degrees of longitude, and a margin of `margin` degrees around the places. */
const minLongitudes = 130
const margin = 30

/** Converts a position to degrees from the top left corner of the world map. */
const project = (longitude: number, latitude: number): Point => [(longitude - west + 360) % 360, north - latitude]

/** The part of the world that contains all points, in degrees. It has the proportions of the drawing, as far as the world allows. */
const regionOf = (points: readonly Point[], aspect: number): Rect => {
  const [xs, ys] = [points.map(([x]) => x), points.map(([, y]) => y)]
  const extent = (all: readonly number[]) => Math.max(...all) - Math.min(...all) + 2 * margin
  const start = (all: readonly number[], size: number, max: number) =>
    all.length === 0 ? 0 : clamp((Math.min(...all) + Math.max(...all) - size) / 2, 0, max - size)
  const width =
    points.length === 0 ? 360 : clamp(Math.max(extent(xs), (extent(ys) - margin) * aspect), minLongitudes, 360)
  const height = Math.min(north - south, width / aspect)
  return { x: start(xs, width, 360), y: start(ys, height, north - south), width, height }
}

/** The land in a region as a path in degrees. Corners outside the region move to its edge, and most of them are then left out. */
const landPath = ({ x, y, width, height }: Rect): string => {
  const thinning = Math.ceil(width / 130)
  const outlines = coastlines.filter(({ length }) => length >= minCorners)
  const paths = outlines.map((outline) => {
    const corners = outline
      .filter((_, nth) => nth % thinning === 0)
      .map(([east, latitude]): Point => [clamp(east - west, x, x + width), clamp(north - latitude, y, y + height)])
    const isOnLine = (nth: number, axis: number) =>
      [nth - 1, nth + 1].every((other) => corners[other]?.[axis] === corners[nth]?.[axis])
    const kept = corners.filter((_, nth) => !isOnLine(nth, 0) && !isOnLine(nth, 1))
    return kept.length < 3 ? "" : `M${kept.map(([left, top]) => markup`${left} ${top}`).join(" ")}z`
  })
  return paths.join("")
}

export const drawMap = (drawing: Drawing, { title, places, routes }: WorldMapView, available: number): void => {
  const { width } = drawing
  const top = drawing.title(title)
  const height = clamp(available - top, 150, 0.45 * width)
  const points = places.map(({ longitude, latitude }) => project(longitude, latitude))
  const region = regionOf(points, width / height)
  drawing.add(
    markup`<svg y="${top}" width="${width}" height="${height}" viewBox="${region.x} ${region.y} ${region.width} ${region.height}" preserveAspectRatio="none"><path class="note fill" d="${landPath(region)}"/></svg>`,
  )
  const marks = places.map((place) => {
    const [x, y] = project(place.longitude, place.latitude)
    return { ...place, x: (width * (x - region.x)) / region.width, y: top + (height * (y - region.y)) / region.height }
  })
  for (const { from, to, tone } of routes) {
    const [start, end] = [marks[from], marks[to]]
    if (start === undefined || end === undefined) continue
    // A route bends north, as a great circle does in this projection.
    const bend = Math.max(top, (start.y + end.y) / 2 - 0.35 * Math.hypot(end.x - start.x, end.y - start.y))
    drawing.path(
      markup`M${start.x} ${start.y}Q${(start.x + end.x) / 2} ${bend} ${end.x} ${end.y}`,
      `${inkOf(tone)} sign${tone === "bad" ? " dashed" : ""}`,
    )
  }
  // Regions are drawn last, so that they cover their users.
  const ordered = marks.toSorted((a, b) => Number(a.role === "region") - Number(b.role === "region"))
  for (const { x, y, role, tone } of ordered) {
    if (role === "region" && tone === "bad") drawing.path(markup`M${x - 5} ${y - 5}l10 10m0-10l-10 10`, "bad heavy")
    else
      drawing.add(markup`<circle class="${inkOf(tone)} fill" cx="${x}" cy="${y}" r="${role === "region" ? 6 : 3.5}"/>`)
    drawing.reserve({ x: x - 5, y: y - 5, width: 10, height: 10 })
  }
  for (const { x, y, label: text, role, tone, step } of ordered.toReversed()) {
    const label = labelOf(text, { ink: inkOf(tone), isBold: role === "region", halo: "ground", step }, 0.45 * width)
    const middle = y - label.height / 2
    const positions = range(0, 8).flatMap((nth): Point[] => [
      [drawing.centred(x, label), y + 7 + 8 * nth],
      [x + 9, middle + 8 * nth],
      [x - 9 - label.width, middle + 8 * nth],
      [drawing.centred(x, label), y - 7 - label.height - 8 * nth],
    ])
    drawing.place(
      label,
      positions.filter(([, each]) => each >= top),
    )
  }
  drawing.reserve({ x: 0, y: top + height, width: 0, height: 0 })
}
