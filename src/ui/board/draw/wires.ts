/** How messages are drawn: a wire from the row of their sender to the row of their receiver, with a dot for each. */
import type { Colour } from "#simulator/kit"
import type { Dot, Hop } from "../observe/hops.ts"
import { cellAt, type Mark, type MarkSheet, type Point, type Rect } from "./marks.ts"

/** A hop with the cells that it passes. */
export interface Wire extends Hop {
  readonly path: readonly Point[]
}

/** The row of a node. Its text covers the cells from `left` until before `right`. */
export interface Place {
  /** The id of its box, if it has one. */
  readonly box?: string
  readonly column: number
  readonly y: number
  readonly left: number
  readonly right: number
}

/** Where wires share a cell, the later state in this list is on top. */
const colours: Readonly<Record<Hop["state"], Colour>> = {
  unsent: "warn",
  dropped: "dim",
  moving: "dim",
  delivered: "accent",
}

/** The last cell of a wire has an arrowhead, or a cross if its latest message was dropped. */
const headOf = ({ path, state, arrowhead, colour = colours[state] }: Wire): Mark & Rect => {
  const [before, end] = path.slice(-2) as [Point, Point]
  const head = { kind: "text", ...cellAt(end), look: "bold" } as const
  if (state === "dropped") return { ...head, text: "✗", colour: "bad" }
  const triangle = before[0] < end[0] ? "▸" : "◂"
  return { ...head, text: arrowhead ?? triangle, colour: colour === "border" ? "dim" : colour }
}

/** Where dots share a cell, the later glyph in this list is on top. A heartbeat is small, so that it is fainter even without colours. */
const dotGlyphs = { heartbeat: "•", message: "●", lost: "✗" }

const markOfDot = ({ id, progress, colour = "accent", isLost }: Dot, { path }: Wire) => {
  const cell = path[Math.floor(progress * (path.length - 1))] as Point
  const dot = { kind: "message", id, ...cellAt(cell) } as const
  if (isLost) return { ...dot, text: dotGlyphs.lost, colour: "bad" as const }
  return { ...dot, text: colour === "dim" ? dotGlyphs.heartbeat : dotGlyphs.message, colour }
}

/** Draws wires with their dots. A dashed one is yet to be sent. */
export const drawWires = (sheet: MarkSheet, wires: readonly Wire[]): void => {
  // An idle wire has the colour of a border, and is below all others.
  const rankOf = ({ state, colour }: Hop) => (colour === "border" ? -1 : Object.keys(colours).indexOf(state))
  const sorted = wires.toSorted((a, b) => rankOf(a) - rankOf(b))
  for (const { path, state, colour = colours[state] } of sorted)
    sheet.marks.push({ kind: "wire", path, colour, isDashed: state === "unsent" })
  const glyphs = Object.values(dotGlyphs)
  const dots = sorted
    .flatMap((wire) => wire.dots?.map((dot) => markOfDot(dot, wire)) ?? [])
    .sort((a, b) => glyphs.indexOf(a.text) - glyphs.indexOf(b.text))
  const topmost = new Map([...dots, ...sorted.map(headOf)].map((mark) => [`${mark.x} ${mark.y}`, mark]))
  sheet.marks.push(...topmost.values())
}
