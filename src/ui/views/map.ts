/** Paints regions, their users and the traffic between them on a world map. */
import type { WorldMapView } from "#run"
import { BrailleCanvas, dotsPerColumn, dotsPerRow } from "../panels/braille.ts"
import { drawArc, landOf, project } from "../panels/earth/map.ts"
import { columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { style } from "../terminal/theme.ts"
import { around, type HeightRange, inkOf, type Position, pinWidth, range, type Sheet } from "./sheet.ts"

/** More rows than a quarter of the width would stretch the continents too far. */
export const mapHeight = (width: number): HeightRange => ({ min: 9, max: Math.max(9, Math.floor(width / 4) + 1) })

export const paintMap = (whole: Sheet, { title, places, routes }: WorldMapView): void => {
  whole.write(0, 0, title, "dim")
  const sheet = whole.within({ x: 0, y: 1, width: whole.width, height: whole.height - 1 })
  for (const dots of landOf(sheet)) dots.paint(sheet.canvas)
  const marks = places.map((place) => {
    const dot = project([place.longitude, place.latitude], sheet)
    return { ...place, dot, x: Math.floor(dot[0] / dotsPerColumn), y: Math.floor(dot[1] / dotsPerRow) }
  })
  const arcs = new BrailleCanvas()
  for (const { from, to, tone } of routes) {
    const [start, end] = [marks[from], marks[to]]
    if (start !== undefined && end !== undefined) drawArc(arcs, start.dot, end.dot, inkOf(tone), tone === "bad")
  }
  arcs.paint(sheet.canvas)
  // Regions come first, so that they win where users share their cell.
  const ordered = marks.toSorted((a, b) => Number(a.role === "users") - Number(b.role === "users"))
  for (const { x, y, role, tone } of ordered.filter((mark) => sheet.isFree(mark.x, mark.y, 1)).toReversed()) {
    const glyph = role === "users" ? glyphs.idle : tone === "bad" ? glyphs.down : glyphs.alive
    sheet.canvas.put(x, y, glyph, style(inkOf(tone), "bold"))
    sheet.reserve(x, y, 1)
  }
  for (const { x, y, label, role, tone, step } of ordered) {
    const pin = step === undefined ? 0 : pinWidth + 1
    const width = pin + columnsOf(label)
    const cost = ([left, row]: Position) =>
      range(left, left + width).filter((column) => arcs.has(column, row)).length +
      4 * Math.abs(row - y) +
      2 * Math.max(0, left - x, x - left - width + 1)
    const [best] = around(x - (width >> 1), range(y - 3, y + 4), (width >> 1) + 4)
      .filter((position) => sheet.isClear(...position, width))
      .toSorted((a, b) => cost(a) - cost(b))
    if (best !== undefined) sheet.rule(best[0], best[1], width, " ", "plain")
    if (step !== undefined) sheet.pin(best === undefined ? [] : [best], step)
    if (best === undefined) sheet.omit(label)
    else sheet.write(best[0] + pin, best[1], label, role === "region" ? style(inkOf(tone), "bold") : inkOf(tone))
  }
}
