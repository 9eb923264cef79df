/** Paints a hash ring with its owners' arcs and shares. A cell is two square pixels, one above the other. */
import type { RingView } from "#run"
import { plural } from "#text"
import { BrailleCanvas } from "../panels/braille.ts"
import { columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { hue, on, style } from "../terminal/theme.ts"
import { around, clamp, type HeightRange, pinWidth, range, type Sheet, widest } from "./sheet.ts"

export const ringHeight = ({ owners, moved }: RingView): HeightRange => ({
  min: Math.max(9, owners.length + 2 + Number(moved !== undefined)),
  max: Math.max(28, owners.length + 5),
})

/** With more points than this, the points have no labels. */
export const maxLabelledPoints = 12

/** The centre and the radii, in pixels. */
interface Circle {
  readonly x: number
  readonly y: number
  readonly outer: number
  readonly inner: number
}

/** Returns the pixel at a fraction of a clockwise turn from the top. */
const pixelAt = ({ x, y }: Circle, turn: number, radius: number): readonly [x: number, y: number] => [
  x + radius * Math.sin(2 * Math.PI * turn),
  y - radius * Math.cos(2 * Math.PI * turn),
]

/** Returns the character that stands in for an owner's colour: the last of its name if that is unique, and otherwise a letter. */
const letterOf = ({ owners }: RingView, owner: number): string => {
  const last = owners.map(({ name }) => name.slice(-1))
  return new Set(last).size === owners.length ? (last[owner] ?? "") : String.fromCharCode(0x61 + (owner % 26))
}

const paintArcs = (sheet: Sheet, ring: RingView, circle: Circle): void => {
  const { canvas } = sheet
  // Many small arcs are drawn as stripes across the ring's thickness, because single pixels would look like noise.
  const stripes = ring.points.length > maxLabelledPoints ? Math.round(circle.outer * 3) : 10_000
  const ownerAt = (x: number, y: number): number | undefined => {
    const [dx, dy] = [x + 0.5 - circle.x, y + 0.5 - circle.y]
    if (Math.hypot(dx, dy) > circle.outer || Math.hypot(dx, dy) < circle.inner) return undefined
    const turn = (Math.floor(((Math.atan2(dx, -dy) / (2 * Math.PI) + 1) % 1) * stripes) + 0.5) / stripes
    return (ring.points.find(({ at }) => at >= turn) ?? ring.points[0])?.owner
  }
  for (const y of range(0, sheet.height)) {
    for (const x of range(0, sheet.width)) {
      const [upper, lower] = [ownerAt(x, 2 * y), ownerAt(x, 2 * y + 1)]
      const owner = lower ?? upper
      if (owner === undefined) continue
      sheet.reserve(x, y, 1)
      if (canvas.isColourless) canvas.put(x, y, letterOf(ring, owner))
      else if (upper === undefined || lower === undefined) canvas.put(x, y, upper === undefined ? "▄" : "▀", hue(owner))
      else if (canvas.hasBackgrounds) canvas.put(x, y, upper === lower ? " " : "▄", on(hue(lower), hue(upper)))
      else canvas.put(x, y, "█", hue(owner))
    }
  }
}

/** Returns the length of an arc, which may pass the top of the ring. */
const lengthOf = ({ from, to }: { readonly from: number; readonly to: number }): number => to - from + Number(to < from)

/** Marks the moved arcs with a line inside the ring. */
const paintMoved = (sheet: Sheet, { moved = [] }: RingView, circle: Circle): void => {
  const dots = new BrailleCanvas()
  const steps = Math.ceil(circle.inner * 16)
  for (const turn of range(0, steps).map((step) => (step + 0.5) / steps)) {
    if (!moved.some((arc) => (turn - arc.from + 1) % 1 < lengthOf(arc))) continue
    for (const inset of [1.3, 1.8]) {
      const [x, y] = pixelAt(circle, turn, circle.inner - inset)
      if (sheet.isFree(Math.floor(x), Math.floor(y / 2), 1)) dots.put(Math.floor(2 * x), Math.floor(2 * y), "strong")
    }
  }
  dots.paint(sheet.canvas)
}

const paintPoints = (sheet: Sheet, { points, owners }: RingView, circle: Circle): void => {
  for (const { at, owner } of points.length > maxLabelledPoints ? [] : points) {
    const [x, y] = pixelAt(circle, at, circle.outer + 1.5)
    const name = owners[owner]?.name ?? ""
    const isLeft = x < circle.x
    const text = isLeft ? `${name} ${glyphs.alive}` : `${glyphs.alive} ${name}`
    const row = Math.floor(y / 2)
    const positions = around(
      Math.floor(x) - (isLeft ? columnsOf(text) - 1 : 0),
      [row, row + 1, row - 1, row + 2, row - 2],
      4,
    )
    sheet.place(positions, text, style(hue(owner), "bold"))
  }
}

const percent = (share: number): string => `${Math.round(share * 100)} %`

/** Paints the table of shares. A full bar is `bar` columns wide and stands for the share `max`. */
const paintShares = (sheet: Sheet, ring: RingView, bar: number, max: number): void => {
  const { owners, points, moved } = ring
  const left = widest(owners.map(({ name }) => name)) + 1
  for (const [y, { name, share, step }] of owners.entries()) {
    sheet.write(0, y, name, style(hue(y), "bold"))
    const glyph = sheet.canvas.isColourless ? letterOf(ring, y) : glyphs.square
    const length = share > 0 ? Math.max(1, Math.round((share / max) * bar)) : 0
    sheet.rule(left, y, length, glyph, hue(y))
    const end = sheet.write(left + length + Math.sign(length), y, percent(share), "plain")
    if (step !== undefined) sheet.pin([[end + 1, y]], step)
  }
  const y = sheet.height - (moved === undefined ? 1 : 2)
  sheet.write(0, y, plural(points.length, "point"), "dim")
  if (moved !== undefined) sheet.write(0, y + 1, moved.length > 0 ? "⠶⠶ moved keys" : "no keys moved", "plain")
}

/** `peers` are the rings that are painted with the same size and scale, including this one. */
export const paintRing = (sheet: Sheet, ring: RingView, peers: readonly RingView[]): void => {
  const owners = peers.flatMap((peer) => peer.owners)
  const names = widest(owners.map(({ name }) => name))
  const hasMoved = peers.some(({ moved }) => moved !== undefined)
  const margin = peers.some(({ points }) => points.length <= maxLabelledPoints) ? names + 4 : 1
  const bar = clamp(Math.floor(sheet.width / 7), 4, 10)
  const width = Math.max(15, names + bar + 7 + (owners.some(({ step }) => step !== undefined) ? pinWidth : 0))
  const height = Math.min(sheet.height - 1, Math.max(...peers.map((peer) => peer.owners.length)) + 2 + Number(hasMoved))
  const circleIn = (columns: number): Circle => {
    const outer = Math.max(3, Math.min(columns / 2 - margin, sheet.height - 2))
    return { x: Math.floor(columns / 2), y: sheet.height + 1, outer, inner: outer - (outer > 14 ? 2.9 : 2.2) }
  }
  // The table goes inside the ring if it fits, and otherwise on its right.
  const isInside = Math.hypot(width / 2 - 1, height - 1) < circleIn(sheet.width).inner - (hasMoved ? 2 : 0)
  const circle = circleIn(isInside ? sheet.width : Math.min(sheet.width - width, 2 * (sheet.height + margin)))
  const x = isInside ? circle.x - (width >> 1) + 1 : Math.max(0, Math.min(2 * circle.x, sheet.width - width))
  const table = { x, y: (sheet.height + 1 - height) >> 1, width: Math.min(width, sheet.width - x), height }
  sheet.write(0, 0, ring.title, "dim")
  paintArcs(sheet, ring, circle)
  paintMoved(sheet, ring, circle)
  for (const y of range(table.y, table.y + height)) sheet.reserve(x, y, width)
  paintShares(sheet.within(table), ring, bar, Math.max(...owners.map(({ share }) => share)))
  paintPoints(sheet, ring, circle)
}
