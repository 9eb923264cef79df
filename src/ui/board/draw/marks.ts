/** The marks of a layout, and the fitting of text. Positions are in cells, which are twice as tall as they are wide. */

import type { BoardCell, BoardText, Colour, ColouredShare, TextSpan } from "#simulator/kit"
import { startOf, widthOf } from "#simulator/text"

export interface Rect {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}
export type Point = readonly [x: number, y: number]

type Shape =
  /** Text, in which a wide character takes 2 cells. On a frame or a wire, it interrupts the line. */
  | { readonly kind: "text"; readonly text: string; readonly colour: Colour; readonly look: TextSpan[2] }
  /** The border of a box, through the middle of its outermost cells. */
  | { readonly kind: "frame"; readonly colour: Colour; readonly line: "thin" | "thick" }
  /** A horizontal stacked bar on a faint track. */
  | { readonly kind: "tally" | "meter"; readonly shares: readonly ColouredShare[] }
  /** An upright bar. */
  | { readonly kind: "level"; readonly share: ColouredShare }
  /** A ring that fills its rectangle, with equal segments clockwise from the top. `thickness` is in cell widths. */
  | { readonly kind: "ring"; readonly thickness: number; readonly segments: readonly BoardCell[] }
  /** A message on a wire: a dot, or a cross where it is lost. `id` is the same in every frame. */
  | { readonly kind: "message"; readonly id: number; readonly text: string; readonly colour: Colour }

/** Something to draw. A wire passes through the middle of each cell of its path. Later marks go on top of earlier ones. */
export type Mark =
  | (Shape & Rect)
  | { readonly kind: "wire"; readonly path: readonly Point[]; readonly colour: Colour; readonly isDashed?: boolean }

export const cellAt = ([x, y]: Point): Rect => ({ x, y, width: 1, height: 1 })

/** The cells of a path through corners. */
export const cellsAlong = ([first = [0, 0], ...corners]: readonly Point[]): readonly Point[] => {
  const path = [first]
  let [x, y] = first
  for (const [toX, toY] of corners)
    while (x !== toX || y !== toY) {
      x += Math.sign(toX - x)
      y += Math.sign(toY - y)
      path.push([x, y])
    }
  return path
}

/** A text has up to 3 *forms*, which are its alternatives from the longest to the shortest. These are their indexes. */
export const Form = { long: 0, short: 1, shortest: 2 }
const forms = Object.values(Form)

/** A form of a text, or its last one if it has fewer. A user's board may give none. */
const formOf = (text: BoardText, form: number): string => {
  if (typeof text === "string") return text
  return text[Math.min(form, text.length - 1)] ?? ""
}

export const widthOfSpans = (spans: readonly TextSpan[], form = Form.shortest): number =>
  spans.reduce((sum, [text]) => sum + widthOf(formOf(text, form)), 0)

/** The longest form in which the spans fit in `room` cells, if any. */
export const formFor = (spans: readonly TextSpan[], room: number): number | undefined =>
  forms.find((form) => widthOfSpans(spans, form) <= room)

/** Shortens text by whole words. Only a word that starts its line and is wider than the line is cut, such as a long key. */
export const shortened = (text: string, room: number, startsLine = true): string => {
  if (widthOf(text) <= room) return text
  if (room < 1) return ""
  // The ending ` …` takes 2 cells. JSON has no spaces, so it is also shortened between its fields.
  const [fitting, kept] = [startOf(text, room), startOf(text, room - 1)]
  const end = Math.max(kept.lastIndexOf(" "), fitting.lastIndexOf(',"', kept.length - 1))
  if (end > 0) return `${kept.slice(0, end).trimEnd()} …`
  if (!startsLine) return "…"
  const isWholeWord = text[fitting.length] === " "
  return isWholeWord ? fitting : `${kept}…`
}

/** At most `count` of some wrapped lines. The last one gets all remaining words, and is shortened when it is written. */
export const atMostLines = (lines: readonly string[], count: number): readonly string[] =>
  [...lines.slice(0, count - 1), lines.slice(count - 1).join(" ")].filter((line) => line !== "")

/** An area in which a click selects a node. */
export interface ClickTarget extends Rect {
  readonly node: string
}

/** Collects marks, and the areas in which a click selects a node. */
export class MarkSheet {
  marks: Mark[] = []
  readonly targets: ClickTarget[] = []
  #isDimmed = false

  /** Calls `draw`. If `isDimmed`, only the text that shows trouble keeps its colour. */
  dimmedIf(isDimmed: boolean, draw: () => void): void {
    this.#isDimmed = isDimmed
    draw()
    this.#isDimmed = false
  }

  /** Writes spans in one of their forms. The first that exceeds `room` is shortened, and the later ones are left out. */
  write(x: number, y: number, spans: readonly TextSpan[], form = Form.long, room = Number.POSITIVE_INFINITY): void {
    let used = 0
    for (const [alternatives, own = "plain", look] of spans) {
      const whole = formOf(alternatives, form)
      const text = shortened(whole, room - used, used === 0)
      const colour = this.#isDimmed && own !== "bad" && own !== "warn" ? "dim" : own
      if (text !== "")
        this.marks.push({ kind: "text", x: x + used, y, width: widthOf(text), height: 1, text, colour, look })
      if (text !== whole) return
      used += widthOf(text)
    }
  }

  /** Writes a line with a left and a right part. If no alternative fits, it shortens the right part, and then the left. */
  line(x: number, y: number, width: number, left: readonly TextSpan[], right: readonly TextSpan[] = []): void {
    const gap = widthOfSpans(left) > 0 && widthOfSpans(right) > 0 ? 1 : 0
    const form = formFor([...left, ...right], width - gap)
    if (form !== undefined) {
      this.write(x, y, left, form)
      this.write(x + width - widthOfSpans(right, form), y, right, form)
      return
    }
    const leftForm = formFor(left, width) ?? Form.shortest
    this.write(x, y, left, leftForm, width)
    // Of the right part, only the start of its first span is left.
    if (right[0] === undefined) return
    const [alternatives, colour = "plain"] = right[0]
    const text = shortened(formOf(alternatives, Form.shortest), width - widthOfSpans(left, leftForm) - 1, false)
    this.write(x + width - widthOf(text), y, [[text, colour]])
  }

  /** Writes centred spans, or nothing if they do not fit. */
  centre(x: number, y: number, width: number, spans: readonly TextSpan[]): void {
    const form = formFor(spans, width)
    if (form !== undefined) this.write(x + Math.floor((width - widthOfSpans(spans, form)) / 2), y, spans, form)
  }
}
