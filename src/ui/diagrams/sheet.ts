/** What all views share: a canvas that keeps texts from overwriting each other and reports those that do not fit, and the tones' styles. */

import { hueOf } from "#simulator/kit"
import type { Tone } from "#simulator/run"
import { clamp, range } from "#simulator/util"
import { type Canvas, columnsOf, printable, type Rect } from "../terminal/canvas.ts"
import { backgroundOf, type ColourRole, has, on, type Style, style } from "../terminal/theme.ts"

export type Position = readonly [x: number, y: number]

/** The number of rows that a view needs, and the number that it can use. */
export interface HeightRange {
  readonly min: number
  readonly max: number
}

export class Sheet {
  readonly canvas: Canvas
  readonly width: number
  readonly height: number
  /** The texts that were cut or left out. Sheets within this one add to the same list. */
  readonly omitted: string[]
  readonly #reserved: Uint8Array

  constructor(canvas: Canvas, omitted: string[] = []) {
    this.canvas = canvas
    this.width = canvas.width
    this.height = canvas.height
    this.omitted = omitted
    this.#reserved = new Uint8Array(canvas.width * canvas.height)
  }

  within(rect: Rect): Sheet {
    return new Sheet(this.canvas.within(rect), this.omitted)
  }

  /** Whether these cells are on the sheet and not reserved. */
  isFree(x: number, y: number, width: number): boolean {
    if (x < 0 || y < 0 || x + width > this.width || y >= this.height) return false
    return !this.#reserved.subarray(y * this.width + x, y * this.width + x + width).includes(1)
  }

  /** Whether these cells are free, and do not touch a reserved cell on either side. */
  isClear(x: number, y: number, width: number): boolean {
    const [from, to] = [Math.max(0, x - 1), Math.min(this.width, x + width + 1)]
    return this.isFree(x, y, width) && this.isFree(from, y, to - from)
  }

  /** Keeps later texts off these cells. */
  reserve(x: number, y: number, width: number): void {
    const row = y * this.width
    if (y >= 0) this.#reserved.fill(1, row + clamp(x, 0, this.width), row + clamp(x + width, 0, this.width))
  }

  omit(text: string): void {
    if (text.trim() !== "") this.omitted.push(text.trim())
  }

  /** Writes as much of a text as fits before the next reserved cell, and reports it unless all of it is legible. Returns its end. */
  write(x: number, y: number, text: string, look: Style): number {
    const width = columnsOf(text)
    let room = 0
    while (room < width && this.isFree(x + room, y, 1)) room++
    if (room < width || printable(text) !== text) this.omit(text)
    this.canvas.text(x, y, text, look, room)
    this.reserve(x, y, room)
    return x + width
  }

  /** Writes a text at the first position where it is clear of other texts, or else reports it. */
  place(positions: readonly Position[], text: string, look: Style): void {
    const found = positions.find(([x, y]) => this.isClear(x, y, columnsOf(text)))
    if (found === undefined) this.omit(text)
    else this.write(...found, text, look)
  }

  /** Returns the column at which a text starts if it is centred on `x`, as far as the edges allow. */
  centred(x: number, text: string): number {
    return clamp(x - Math.floor(columnsOf(text) / 2), 0, this.width - columnsOf(text))
  }

  /** Writes the number of a step at the first free position. Circled digits would be too small to read. */
  pin(positions: readonly Position[], step: number): void {
    const found = positions.find(([x, y]) => this.isFree(x, y, pinWidth))
    if (found === undefined) this.omit(`step ${step}`)
    else this.write(...found, this.canvas.isColourless ? `(${step})` : ` ${step} `, style("strong", "inverse"))
  }

  /** Draws a horizontal line, which texts may cover. */
  rule(x: number, y: number, width: number, glyph: string, look: Style): void {
    this.canvas.fill({ x, y, width, height: 1 }, glyph, look)
  }

  /** Puts a background behind the cells that have none. */
  tint(rect: Rect, background: ColourRole): void {
    this.canvas
      .within(rect)
      .restyle((look) => (backgroundOf(look) === "plain" && !has(look, "inverse") ? on(look, background) : look))
  }

  /** Returns the style of a label on a solid colour. Failure has the opposite brightness of the other tones. */
  chip(tone: Tone): Style {
    if (tone === "bad" && this.canvas.hasBackgrounds) return on("strong", "badFill")
    if (tone === "plain" && this.canvas.hasBackgrounds) return on("strong", "note")
    return style(tone === "plain" ? "dim" : inkOf(tone), "inverse", "bold")
  }
}

export const pinWidth = 3

/** A numbered tone has the colour that the same number has on a board. */
export const inkOf = (tone: Tone): ColourRole => (typeof tone === "number" ? hueOf(tone) : tone)

/** Returns a sign that distinguishes success from failure without colour, followed by a space. */
export const signOf = (tone: Tone): string => {
  if (tone === "ok") return "✔ "
  return tone === "bad" ? "✗ " : ""
}

export const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(columnsOf))

/** Returns the positions within `reach` columns of `x`, nearest first, in each of the rows in turn. */
export const around = (x: number, rows: readonly number[], reach: number): Position[] =>
  rows.flatMap((y) =>
    range(0, 2 * reach + 1).map((nth): Position => [x + (nth % 2 === 1 ? (nth + 1) / 2 : -nth / 2), y]),
  )
