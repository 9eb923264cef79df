/** The one drawing of a hash ring, which boards and cards share. */
import { type Dial, hueOf, type TextSpan } from "#kit"
import type { RingView } from "#run"
import { type Mark, type Rect, Sheet } from "./marks.ts"

/** The index of the middle item of each long arc with one label. */
const middlesOf = (items: Dial["items"]): ReadonlySet<number> => {
  const starts = items.flatMap(({ label }, nth) => (label === items.at(nth - 1)?.label ? [] : nth))
  return new Set(
    starts.flatMap((start, nth) => {
      const length = (starts[nth + 1] ?? (starts[0] ?? 0) + items.length) - start
      return length < items.length / 16 ? [] : Math.floor(start + length / 2) % items.length
    }),
  )
}

export const drawDial = (sheet: Sheet, { items, centre, legend }: Dial, area: Rect): void => {
  const hasLegend = area.height > 20
  if (hasLegend) sheet.centre(area.x, area.y + area.height - 1, area.width, legend)
  // Lengths are in cell widths. The marks need 2 cells on each side of the ring, and 1 above and below it.
  const height = Math.min(area.height - Number(hasLegend) - 2, Math.floor((area.width - 4) / 2))
  if (height < 4) return
  const [radius, thickness] = [height, height > 18 ? 3 : 2]
  const x = area.x + Math.floor(area.width / 2) - radius
  const y = area.y + Math.floor((area.height - Number(hasLegend) - height) / 2)
  sheet.marks.push({ kind: "ring", x, y, width: 2 * radius, height, thickness, segments: items })
  const hole = radius - thickness
  const middles = middlesOf(items)
  const hasLabels = hole > 11 && middles.size > 0
  const taken = new Set<string>()
  const put = (nth: number, distance: number, span: TextSpan, width: number) => {
    const angle = ((nth + 0.5) / items.length) * 2 * Math.PI
    const left = Math.floor(x + radius + distance * Math.sin(angle) - (width - 1) / 2)
    const top = Math.floor(y + (radius - distance * Math.cos(angle)) / 2)
    const cells = Array.from({ length: width }, (_, offset) => `${left + offset} ${top}`)
    if (cells.some((cell) => taken.has(cell))) return
    for (const cell of cells) taken.add(cell)
    sheet.write(left, top, [span])
  }
  for (const [nth, { mark, label, colour }] of items.entries()) {
    if (mark !== undefined) put(nth, radius + 1.7, [mark.glyph, mark.colour], 1)
    if (label && hasLabels && middles.has(nth))
      put(nth, hole - 3, [label, colour === "badFill" ? "bad" : colour, "bold"], label.length)
  }
  const lines = centre.slice(0, Math.max(1, Math.floor(hole * 0.6)))
  for (const [nth, spans] of lines.entries()) {
    const row = y + Math.round((height - lines.length) / 2) + nth
    const fromMiddle = Math.abs(2 * (row - y) + 1 - radius) + 1
    const half = Math.floor(Math.sqrt(Math.max(0, (hole - (hasLabels ? 5.5 : 0)) ** 2 - fromMiddle ** 2)))
    sheet.centre(x + radius - half, row, 2 * half, spans)
  }
}

/** Lays out the ring of a card. A dot outside the ring marks a key that has moved. */
export const layOutRing = ({ owners, keys }: RingView, area: Rect): readonly Mark[] => {
  const items = keys.map(({ owner, hasMoved }) => {
    const [label = "", colour] = [owners[owner]?.name, hueOf(owner)]
    return { glyph: label.slice(-1), colour, label, mark: hasMoved ? { glyph: "●", colour } : undefined }
  })
  const moved = keys.filter(({ hasMoved }) => hasMoved).length
  const text = [`● ${moved} of ${keys.length} keys moved`, `● ${moved} moved`, `${moved} moved`]
  const sheet = new Sheet()
  drawDial(sheet, { items, centre: moved > 0 ? [[[text]]] : [], legend: [] }, area)
  return sheet.marks
}
