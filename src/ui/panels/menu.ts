/** A menu has a row for each item: key, label, description and note. */
import type { MenuItem, Overlay } from "../scene.ts"
import { type Canvas, columnsOf, type Rect } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { style } from "../terminal/theme.ts"
import { centred, over } from "./overlays.ts"
import { clipped } from "./fitting.ts"
import { firstVisible } from "./scroll.ts"
import { wrap } from "./wrap.ts"

type Menu = Extract<Overlay, { readonly _tag: "menu" }>

const widest = 104

interface Columns {
  readonly key: number
  readonly label: number
  readonly note: number
}

/** Returns the column of the labels, given the width of the key column. */
const afterKey = (key: number): number => (key === 0 ? 2 : 3 + key)

/** Returns the column and width of the descriptions. */
const wordsIn = (width: number, { key, label, note }: Columns): { readonly x: number; readonly room: number } => {
  const x = afterKey(key) + label + 2
  return { x, room: width - x - (note === 0 ? 0 : note + 2) }
}

const paintItem = (canvas: Canvas, y: number, item: MenuItem, chosen: boolean, columns: Columns): void => {
  const { width } = canvas
  if (item.isHeading === true) {
    const taken = canvas.text(0, y, item.label, "mark") + 2
    canvas.text(taken, y, clipped(item.words, width - taken), "dim")
    return
  }
  if (chosen) canvas.put(0, y, glyphs.cursor, "focus")
  if (item.key !== undefined) canvas.text(2, y, item.key, "mark")
  const label = afterKey(columns.key)
  canvas.text(label, y, item.label, chosen ? style("focus", "bold") : "strong", columns.label)
  const { x, room } = wordsIn(width, columns)
  canvas.text(x, y, clipped(item.words, room), chosen ? "plain" : "dim")
  if (item.note !== undefined) canvas.right(width, y, item.note, "dim", columns.note)
}

const longest = (words: readonly (string | undefined)[]): number =>
  words.reduce((most, each) => Math.max(most, columnsOf(each ?? "")), 0)

export const menu = (canvas: Canvas, { title, badge, items, chosen, hint }: Menu, room: Rect): void => {
  const choices = items.filter(({ isHeading }) => isHeading !== true)
  const columns: Columns = {
    key: longest(choices.map(({ key }) => key)),
    label: longest(choices.map(({ label }) => label)),
    note: longest(choices.map(({ note }) => note)),
  }
  const words = longest(choices.map((item) => item.words))
  const wanted =
    Math.max(4, afterKey(columns.key)) + columns.label + 2 + words + (columns.note === 0 ? 0 : columns.note + 2)
  const width = Math.min(widest, room.width, 4 + Math.max(wanted, columnsOf(hint)))
  const rect = centred(room, { width, height: Math.min(items.length + 5, room.height) })
  const height = Math.max(0, rect.height - 5)
  const first = firstVisible(items.length, chosen, height)
  const more = items.length > height ? `${Math.min(items.length, chosen + 1)}/${items.length}` : undefined
  const inside = over(canvas, rect, { title, badge: badge ?? more, style: "focus" })
  for (const [nth, item] of items.slice(first, first + height).entries()) {
    paintItem(inside, nth, item, first + nth === chosen, columns)
  }
  // If the selected item's description is truncated, repeat it below the list.
  const selected = items[chosen]
  if (selected !== undefined && columnsOf(selected.words) > wordsIn(inside.width, columns).room) {
    for (const [nth, line] of wrap(selected.words, inside.width).slice(0, 2).entries())
      inside.text(0, inside.height - 3 + nth, line, "plain")
  }
  inside.text(0, inside.height - 1, hint, "dim")
}
