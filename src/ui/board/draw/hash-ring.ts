/**
 * The one drawing of a hash ring, which boards and cards share. Lengths are in cell widths. A cell is twice as tall as it is wide, so a
 * ring of radius r covers 2r columns and r rows. A position on the ring is a share of the turn, clockwise from the top.
 */

import { type Colour, type Dial, hueOf } from "#simulator/kit"
import type { RingView } from "#simulator/run"
import { widthOf } from "#simulator/text"
import { range } from "#simulator/util"
import { type Mark, MarkSheet, type Point, type Rect } from "./marks.ts"

// Geometry

/** In fewer rows, the ring takes all of them, and has its dots inside. */
export const minRoomyDialHeight = 13
const minHeightWithLegend = 21
/** A smaller ring than the first is not drawn, and one of the second size is 3 cells thick instead of 2. */
const radii = { least: 4, thick: 19 }

/** A ring with its upper left corner. `hole` is its inner radius. */
interface Ring {
  readonly x: number
  readonly y: number
  readonly radius: number
  readonly hole: number
  /** Whether it has no room for dots around it. */
  readonly isTight: boolean
}

/** The largest ring in the middle of an area. The dots need 2 cells on each side of it, and 1 above and below it. */
const ringIn = ({ x, y, width, height }: Rect): Ring => {
  const isTight = height < minRoomyDialHeight
  const radius = Math.min(isTight ? height : height - 2, Math.floor((width - 4) / 2))
  const hole = radius - (radius >= radii.thick ? 3 : 2)
  return { x: x + Math.floor(width / 2) - radius, y: y + Math.floor((height - radius) / 2), radius, hole, isTight }
}

/** Where a text of some width starts, if it is centred on the position `at`, at a distance from the centre. */
const pointAt = ({ x, y, radius }: Ring, at: number, distance: number, width: number): Point => [
  Math.floor(x + radius + distance * Math.sin(2 * Math.PI * at) - (width - 1) / 2),
  Math.floor(y + (radius - distance * Math.cos(2 * Math.PI * at)) / 2),
]

/** The distance from the middle of a row up or down to the centre. Each edge of the row is 1 nearer or farther. */
const offsetOfRow = ({ y, radius }: Ring, row: number): number => Math.abs(2 * (row - y) + 1 - radius)

/** Half the width of a circle, at a vertical offset from its centre. */
const halfChord = (radius: number, offset: number): number => Math.sqrt(Math.max(0, radius ** 2 - offset ** 2))

/** Distances from the ring: of a dot, of a label inside it, of a label outside it without and with dots, and of the text within labels. */
const clearances = { dot: 1.7, innerLabel: 3, tightLabel: 0.5, outerLabel: 2.2, centre: 5.5 }

/** Where a text starts if it is left or right of the ring and its dots, in the row of the position `at`. */
const pointBeside = (ring: Ring, at: number, width: number): Point => {
  const { x, radius, isTight } = ring
  const [, row] = pointAt(ring, at, radius - 1, width)
  const outer = radius + (isTight ? clearances.tightLabel : clearances.outerLabel)
  const half = Math.ceil(halfChord(outer, Math.max(0, offsetOfRow(ring, row) - 1)))
  const isLeft = Math.sin(2 * Math.PI * at) < 0
  return [isLeft ? x + radius - half - width : x + radius + half, row]
}

// Text

/** Writes the texts of a ring so that none covers another. */
class Lettering {
  readonly sheet: MarkSheet
  readonly #area: Rect
  readonly #taken = new Set<string>()

  constructor(sheet: MarkSheet, area: Rect) {
    this.sheet = sheet
    this.#area = area
  }

  reserve([x, y]: Point, width: number): void {
    for (const column of range(x, x + width)) this.#taken.add(`${column} ${y}`)
  }

  #isFree([x, y]: Point, width: number): boolean {
    if (x < this.#area.x || x + width > this.#area.x + this.#area.width) return false
    return range(x, x + width).every((column) => !this.#taken.has(`${column} ${y}`))
  }

  /** Writes a text at the first of some points that is free, if any. */
  write(points: readonly Point[], span: readonly [text: string, colour: Colour, look?: "bold"]): void {
    const length = widthOf(span[0])
    const point = points.find((each) => this.#isFree(each, length))
    if (point === undefined) return
    this.reserve(point, length)
    this.sheet.write(...point, [span])
  }
}

/** An arc gets a label if it has at least this share of the turn. */
const minLabelledArc = 1 / 16
/** Labels may go into a hole of the first radius, and all of them do from the second on. */
const holes = { allowsLabels: 8, hasLabels: 12 }

/** An arc is a run of ranges with one label, and may pass the top. `at` is the position of its middle. */
const arcsOf = (ranges: Dial["ranges"]) =>
  ranges.flatMap(({ label, colour }, start) => {
    if (!label || label === ranges.at(start - 1)?.label) return []
    let length = 1
    while (ranges[(start + length) % ranges.length]?.label === label) length++
    const [at, share] = [(start + length / 2) / ranges.length, length / ranges.length]
    return [{ label, colour: colour === "badFill" ? "bad" : colour, at, share } as const]
  })

/** The arcs that get a label: the long ones, and the only arc of an owner. The shortest has the first choice of a place. */
const labelsOf = (ranges: Dial["ranges"]) =>
  [...Map.groupBy(arcsOf(ranges), ({ label }) => label).values()]
    .flatMap((own) => own.filter(({ share }) => own.length === 1 || share >= minLabelledArc))
    .sort((a, b) => a.share - b.share)

/** The places for a label, the best first. The last ones are a row away, for neighbours with short arcs. */
const pointsOfLabel = (ring: Ring, at: number, width: number): readonly Point[] =>
  [0, 1, -1].flatMap((rows) => {
    const near = at + rows / (Math.PI * ring.hole)
    const [inside, beside] = [
      pointAt(ring, near, ring.hole - clearances.innerLabel, width),
      pointBeside(ring, near, width),
    ]
    if (ring.hole >= holes.hasLabels) return [inside, beside]
    return ring.hole >= holes.allowsLabels ? [beside, inside] : [beside]
  })

/** A dot whose place outside the ring is taken goes inside. */
const pointsOfDot = (ring: Ring, at: number): readonly Point[] => {
  const inside = pointAt(ring, at, ring.hole - clearances.dot, 1)
  return ring.isTight ? [inside] : [pointAt(ring, at, ring.radius + clearances.dot, 1), inside]
}

/** Draws the first lines of the centre within a circle of the radius `room`, and keeps a blank on each side of them. */
const drawCentre = (lettering: Lettering, ring: Ring, centre: Dial["centre"], room: number): void => {
  const { sheet } = lettering
  // A tight ring leaves more of its hole to the dots.
  const shareOfRows = ring.isTight ? 0.4 : 0.6
  const lines = centre.slice(0, Math.max(1, Math.floor(ring.hole * shareOfRows)))
  const top = ring.y + Math.round((ring.radius - lines.length) / 2)
  const earlierMarks = sheet.marks.length
  for (const [nth, spans] of lines.entries()) {
    const half = Math.floor(halfChord(room, offsetOfRow(ring, top + nth) + 1))
    sheet.centre(ring.x + ring.radius - half, top + nth, 2 * half, spans)
  }
  for (const mark of sheet.marks.slice(earlierMarks))
    if (mark.kind === "text") lettering.reserve([mark.x - 1, mark.y], mark.width + 2)
}

/** Draws a ring. Where its texts compete for cells, the centre comes first, then the labels, and then the dots. */
export const drawDial = (sheet: MarkSheet, { ranges, dots, centre, legend }: Dial, area: Rect): void => {
  const hasLegend = area.height >= minHeightWithLegend
  if (hasLegend) sheet.centre(area.x, area.y + area.height - 1, area.width, legend)
  const ring = ringIn(hasLegend ? { ...area, height: area.height - 1 } : area)
  const { x, y, radius, hole } = ring
  if (radius < radii.least) return
  sheet.marks.push({
    kind: "ring",
    x,
    y,
    width: 2 * radius,
    height: radius,
    thickness: radius - hole,
    segments: ranges,
  })

  const lettering = new Lettering(sheet, area)
  const labels = labelsOf(ranges)
  const hasLabelsInside = hole >= holes.hasLabels && labels.length > 0
  drawCentre(lettering, ring, centre, hasLabelsInside ? hole - clearances.centre : hole)
  for (const { at, label, colour } of labels)
    lettering.write(pointsOfLabel(ring, at, widthOf(label)), [label, colour, "bold"])
  for (const { at, glyph, colour } of dots) lettering.write(pointsOfDot(ring, at), [glyph, colour])
}

/** Lays out the ring of a card. The keys that have moved get larger dots. */
export const layOutRing = ({ owners, ranges, keys }: RingView, area: Rect): readonly Mark[] => {
  const dial = {
    ranges: ranges.map((owner) => {
      const label = owners[owner]?.name
      return label ? { glyph: label.slice(-1), colour: hueOf(owner), label } : { glyph: "·", colour: "faint" as const }
    }),
    dots: keys
      .toSorted((a, b) => Number(b.hasMoved) - Number(a.hasMoved))
      .map(({ at, owner, hasMoved }) => ({ at, glyph: hasMoved ? "●" : "•", colour: hueOf(owner) })),
  }
  const moved = keys.filter(({ hasMoved }) => hasMoved).length
  const text = [`● ${moved} of ${keys.length} keys moved`, `● ${moved} moved`, `${moved} moved`]
  const sheet = new MarkSheet()
  drawDial(sheet, { ...dial, centre: moved > 0 ? [[[text]]] : [], legend: [] }, area)
  return sheet.marks
}
