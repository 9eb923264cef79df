/** The one drawing of a hash ring, which boards and cards share. */
import { type Colour, type Dial, hueOf } from "#simulator/kit"
import type { RingView } from "#simulator/run"
import { type Mark, MarkSheet, type Rect } from "./marks.ts"

/** The middle of each long arc with one label, as a share of the turn. */
const labelsOf = (ranges: Dial["ranges"]) => {
  const starts = ranges.flatMap(({ label }, nth) => (label === ranges.at(nth - 1)?.label ? [] : nth))
  return starts.flatMap((start, nth) => {
    const length = (starts[nth + 1] ?? (starts[0] ?? 0) + ranges.length) - start
    const { label, colour = "dim" } = ranges[start] ?? {}
    return !label || length < ranges.length / 16 ? [] : { label, colour, at: (start + length / 2) / ranges.length }
  })
}

/** In fewer rows, the ring takes all of them, and has its dots inside. */
export const minRoomyDialHeight = 13

export const drawDial = (sheet: MarkSheet, { ranges, dots, centre, legend }: Dial, area: Rect): void => {
  const isTight = area.height < minRoomyDialHeight
  const hasLegend = area.height > 20
  if (hasLegend) sheet.centre(area.x, area.y + area.height - 1, area.width, legend)
  // Lengths are in cell widths. The dots need 2 cells on each side of the ring, and 1 above and below it.
  const height = Math.min(area.height - Number(hasLegend) - (isTight ? 0 : 2), Math.floor((area.width - 4) / 2))
  if (height < 4) return
  const [radius, thickness] = [height, height > 18 ? 3 : 2]
  const x = area.x + Math.floor(area.width / 2) - radius
  const y = area.y + Math.floor((area.height - Number(hasLegend) - height) / 2)
  sheet.marks.push({ kind: "ring", x, y, width: 2 * radius, height, thickness, segments: ranges })
  const hole = radius - thickness
  const labels = labelsOf(ranges)
  const hasLabelsInside = hole > 11 && labels.length > 0
  const taken = new Set<string>()
  const put = (left: number, top: number, text: string, ...look: [Colour, "bold"?]) => {
    const cells = Array.from(text, (_, offset) => `${left + offset} ${top}`)
    if (cells.some((cell) => taken.has(cell)) || left < area.x || left + text.length > area.x + area.width) return false
    for (const cell of cells) taken.add(cell)
    sheet.write(left, top, [[text, ...look]])
    return true
  }
  /** Where a text is centred on a share of the turn, at a distance from the centre. */
  const around = (at: number, distance: number, width: number) =>
    [
      Math.floor(x + radius + distance * Math.sin(2 * Math.PI * at) - (width - 1) / 2),
      Math.floor(y + (radius - distance * Math.cos(2 * Math.PI * at)) / 2),
    ] as const
  /** Where a text is left or right of the ring and its dots, in the row of a share of the turn. */
  const beside = (at: number, width: number) => {
    const [, top] = around(at, radius - 1, width)
    const fromMiddle = Math.max(0, Math.abs(2 * (top - y) + 1 - radius) - 1)
    const half = Math.ceil(Math.sqrt((radius + (isTight ? 0.5 : 2.2)) ** 2 - fromMiddle ** 2))
    return [x + radius + (Math.sin(2 * Math.PI * at) < 0 ? -half - width : half), top] as const
  }
  const lines = centre.slice(0, Math.max(1, Math.floor(hole * (isTight ? 0.4 : 0.6))))
  for (const [nth, spans] of lines.entries()) {
    const row = y + Math.round((height - lines.length) / 2) + nth
    const fromMiddle = Math.abs(2 * (row - y) + 1 - radius) + 1
    const half = Math.floor(Math.sqrt(Math.max(0, (hole - (hasLabelsInside ? 5.5 : 0)) ** 2 - fromMiddle ** 2)))
    const first = sheet.marks.length
    sheet.centre(x + radius - half, row, 2 * half, spans)
    for (const mark of sheet.marks.slice(first))
      if (mark.kind === "text")
        for (let offset = -1; offset <= mark.width; offset++) taken.add(`${mark.x + offset} ${row}`)
  }
  for (const { at, label, colour } of labels) {
    const inside = hole > 7 ? [around(at, hole - 3, label.length)] : []
    const places = hasLabelsInside ? inside : [beside(at, label.length), ...inside]
    places.some((place) => put(...place, label, colour === "badFill" ? "bad" : colour, "bold"))
  }
  // A dot whose place outside the ring is taken goes inside.
  const distances = isTight ? [hole - 1.7] : [radius + 1.7, hole - 1.7]
  for (const { at, glyph, colour } of dots) distances.some((each) => put(...around(at, each, 1), glyph, colour))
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
