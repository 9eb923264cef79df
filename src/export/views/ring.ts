/** Draws a hash ring as SVG, with its owners' arcs and a table of their shares. */
import type { Point } from "#board"
import type { RingView } from "#run"
import { plural } from "#text"
import { hue } from "#ui/terminal"
import { clamp, maxLabelledPoints } from "#ui/views"
import { type Drawing, labelOf, markup, pinOf, pinSize, textWidth, widestOf } from "./drawing.ts"

const thickness = 18
const radii = { min: 62, max: 150 }
const rowHeight = 21
/** The length of the longest bar in the table. */
const barLength = 64

interface Circle {
  readonly x: number
  readonly y: number
  /** The distance from the centre to the middle of the arcs. */
  readonly radius: number
}

/** Returns the point at a fraction of a clockwise turn from the top. */
const pointAt = ({ x, y }: Circle, turn: number, radius: number): Point => [
  x + radius * Math.sin(2 * Math.PI * turn),
  y - radius * Math.cos(2 * Math.PI * turn),
]

/** Returns the path of a clockwise arc, which may pass the top. A long one has 2 halves, because SVG cannot draw a full turn as one. */
const arc = (circle: Circle, radius: number, from: number, to: number): string => {
  const end = to < from ? to + 1 : to
  const at = (turn: number) =>
    pointAt(circle, turn, radius)
      .map((value) => markup`${value}`)
      .join(" ")
  const turns = end - from > 0.4 ? [(from + end) / 2, end] : [end]
  // A very short arc is a straight line, which needs less markup.
  const command = end - from < 0.02 ? "L" : markup`A${radius} ${radius} 0 0 1 `
  return `M${at(from)}${turns.map((turn) => command + at(turn)).join("")}`
}

const paintArcs = (drawing: Drawing, { points, owners, moved = [] }: RingView, circle: Circle): void => {
  const startOf = (nth: number) => points[nth - 1]?.at ?? (points.at(-1)?.at ?? 0) - 1
  for (const owner of owners.keys()) {
    const arcs = points.map((each, nth) =>
      each.owner === owner ? arc(circle, circle.radius, startOf(nth), each.at) : "",
    )
    drawing.add(`<path class="${hue(owner)} arc" stroke-width="${thickness}" d="${arcs.join("")}"/>`)
  }
  const inside = moved.map(({ from, to }) => arc(circle, circle.radius - thickness / 2 - 6, from, to))
  if (inside.length > 0) drawing.add(`<path class="plain arc" stroke-width="4" d="${inside.join("")}"/>`)
}

const paintPoints = (drawing: Drawing, { points, owners }: RingView, circle: Circle): void => {
  for (const { at, owner } of points.length > maxLabelledPoints ? [] : points) {
    const [x, y] = pointAt(circle, at, circle.radius + thickness / 2 + 6)
    drawing.add(markup`<circle class="${hue(owner)} fill" cx="${x}" cy="${y}" r="4"/>`)
    const label = labelOf(owners[owner]?.name ?? "", { ink: hue(owner), isBold: true, align: "middle" })
    const positions = [0, 0.012, -0.012, 0.025, -0.025, 0.04, -0.04, 0.06, -0.06].map((shift): Point => {
      const [centreX, centreY] = pointAt(circle, at + shift, circle.radius + thickness / 2 + 13)
      const [dx, dy] = pointAt({ x: 0, y: 0, radius: 1 }, at + shift, 1)
      return [centreX + ((dx - 1) * label.width) / 2, centreY + ((dy - 1) * label.height) / 2]
    })
    drawing.place(label, positions)
  }
}

/** `peers` are the rings that get the same size and scale, including this one. */
export const drawRing = (drawing: Drawing, ring: RingView, peers: readonly RingView[], height: number): void => {
  const owners = peers.flatMap((peer) => peer.owners)
  const nameOf = (name: string, nth: number) => labelOf(name, { ink: hue(nth), isBold: true }, drawing.width / 3)
  const names = widestOf(owners.map(({ name }, nth) => nameOf(name, nth))) + 6
  const tableWidth = names + barLength + textWidth(" 100 % ") + pinSize
  const hasLabels = peers.some(({ points }) => points.length <= maxLabelledPoints)
  const margin = { x: thickness / 2 + (hasLabels ? names + 10 : 2), y: thickness / 2 + (hasLabels ? 30 : 4) }
  const top = drawing.title(ring.title)
  // The table goes on the right of the ring if there is room, and otherwise below it.
  const isBeside = drawing.width - tableWidth - 12 >= 2 * (radii.min + margin.x)
  const room = isBeside ? drawing.width - tableWidth - 12 : drawing.width
  const below = isBeside ? 0 : ring.owners.length * rowHeight
  const radius = clamp(Math.min(room / 2 - margin.x, (height - top - below) / 2 - margin.y), radii.min, radii.max)
  const circle = { x: room / 2, y: top + margin.y + radius, radius }
  paintArcs(drawing, ring, circle)
  const count = labelOf(plural(ring.points.length, "point"), { ink: "dim", align: "middle" })
  drawing.write(count, circle.x - count.width / 2, circle.y - count.height / 2)

  const x = isBeside ? drawing.width - tableWidth : (drawing.width - tableWidth) / 2
  const end = circle.y + radius + margin.y
  const rows = Math.max(...peers.map((peer) => peer.owners.length + Number(peer.moved !== undefined)))
  let y = isBeside ? Math.max(top, circle.y - (rows * rowHeight) / 2) : end + 4
  const max = Math.max(...owners.map(({ share }) => share)) || 1
  for (const [nth, { name, share, step }] of ring.owners.entries()) {
    const [label, percent] = [nameOf(name, nth), labelOf(`${Math.round(share * 100)} %`)]
    const length = (share / max) * barLength
    drawing.write(label, x, y)
    drawing.rect({ x: x + names, y: y + 3, width: length, height: 10 }, `${hue(nth)} fill`, 2)
    drawing.write(percent, x + names + length + 4, y)
    if (step !== undefined) drawing.write(pinOf(step), x + names + length + percent.width + 8, y - 1)
    y += label.height + 5
  }
  if (ring.moved !== undefined) {
    const hasMoved = ring.moved.length > 0
    if (hasMoved) drawing.rect({ x, y: y + 6, width: 16, height: 4 }, "plain fill")
    drawing.write(labelOf(hasMoved ? "moved keys" : "no keys moved"), x + (hasMoved ? 22 : 0), y)
  }
  paintPoints(drawing, ring, circle)
  drawing.reserve({ x: 0, y: end, width: 0, height: 0 })
}
