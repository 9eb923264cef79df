/** Paints the ring of a card: the dial that boards use, and beside it the number of keys of each owner. */

import type { RingView } from "#simulator/run"
import { plural } from "#simulator/text"
import { clamp } from "#simulator/util"
import { layOutRing } from "#ui/board"
import { style } from "../terminal/theme.ts"
import { isDrawing, paintDrawings } from "./board-marks.ts"
import { type HeightRange, inkOf, pinWidth, type Sheet, widest } from "./sheet.ts"

export const ringHeight = ({ owners }: RingView): HeightRange => ({
  min: Math.max(9, owners.length + 1),
  max: Math.max(28, owners.length + 1),
})

export const paintRing = (sheet: Sheet, ring: RingView): void => {
  const { title, owners, keys } = ring
  const names = widest(owners.map(({ name }) => name)) + 1
  const counts = plural(keys.length, "key").length + 1
  const x = clamp(sheet.width - names - counts - pinWidth, 0, 2 * sheet.height + 4)
  const top = Math.max(1, (sheet.height + 1 - owners.length) >> 1)
  sheet.write(0, 0, title, "dim")
  const marks = layOutRing(ring, { x: 0, y: 1, width: x - 1, height: sheet.height - 1 })
  paintDrawings(sheet.canvas, marks.filter(isDrawing))
  for (const label of marks.filter((mark) => mark.kind === "text"))
    sheet.canvas.text(label.x, label.y, label.text, label.look ? style(label.colour, "bold") : label.colour)
  for (const [nth, { name, count, step }] of owners.entries()) {
    sheet.write(x, top + nth, name, style(inkOf(nth), "bold"))
    sheet.write(x + names, top + nth, plural(count, "key"), "plain")
    if (step !== undefined) sheet.pin([[x + names + counts, top + nth]], step)
  }
}
