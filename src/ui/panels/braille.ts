/** Sub-cell drawing with braille characters, which have 2×4 dots. Where lines cross, a cell gets the dots of both and the later style. */
import type { Canvas } from "../terminal/canvas.ts"
import type { Style } from "../terminal/theme.ts"

/** The number of dots in a cell, horizontally and vertically. */
export const dotsPerColumn = 2
export const dotsPerRow = 4

/** The bit of each dot of a braille cell, by row and column. */
const bits = [
  [0x01, 0x08],
  [0x02, 0x10],
  [0x04, 0x20],
  [0x40, 0x80],
] as const

const braille = 0x2800

/** An upper bound on the canvas width, used to pack a cell's coordinates into one key. */
const maxColumns = 0x10000

interface Cell {
  readonly x: number
  readonly y: number
  dots: number
  look: Style
}

export class BrailleCanvas {
  readonly #cells = new Map<number, Cell>()

  /** Sets a dot. The coordinates are in dots, not cells. */
  put(column: number, row: number, look: Style): void {
    const x = Math.floor(column / dotsPerColumn)
    const y = Math.floor(row / dotsPerRow)
    const bit = bits[row - y * dotsPerRow]?.[column - x * dotsPerColumn] ?? 0
    const key = y * maxColumns + x
    const cell = this.#cells.get(key)
    if (cell === undefined) this.#cells.set(key, { x, y, dots: bit, look })
    else {
      cell.dots |= bit
      cell.look = look
    }
  }

  /** Whether a cell contains any dot. */
  has(x: number, y: number): boolean {
    return this.#cells.has(y * maxColumns + x)
  }

  paint(canvas: Canvas): void {
    for (const { x, y, dots, look } of this.#cells.values()) {
      canvas.put(x, y, String.fromCharCode(braille + dots), look)
    }
  }
}
