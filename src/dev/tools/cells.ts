/** Reads the glyph, colour and attributes of each cell of an emulated terminal. */
import type { IBufferCell, Terminal } from "@xterm/headless"

/** One character cell. `colour` is 0xRRGGBB, or undefined for the terminal's default. */
export interface Cell {
  readonly glyph: string
  readonly colour: number | undefined
  readonly bold: boolean
  readonly faint: boolean
  readonly underline: boolean
  readonly inverse: boolean
}

export type Cells = readonly (readonly Cell[])[]

/** xterm's values for the 16 ANSI colours. Other terminals use other values. */
const ansiColours = [
  0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5, 0x7f7f7f, 0xff0000, 0x00ff00,
  0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff,
]

const cubeSteps = [0, 95, 135, 175, 215, 255]

/** Converts an index in xterm's 256-colour palette to 0xRRGGBB. */
export const paletteColour = (index: number): number => {
  if (index < 16) return ansiColours[index] ?? 0
  if (index >= 232) return (8 + 10 * (index - 232)) * 0x010101
  const step = (weight: number): number => cubeSteps[Math.floor((index - 16) / weight) % 6] ?? 0
  return (step(36) << 16) | (step(6) << 8) | step(1)
}

const colourIn = (cell: IBufferCell): number | undefined =>
  cell.isFgDefault() ? undefined : cell.isFgRGB() ? cell.getFgColor() : paletteColour(cell.getFgColor())

/** The visible cells of a terminal, row by row. */
export const cellsOf = (terminal: Terminal): Cells => {
  const { active } = terminal.buffer
  return Array.from({ length: terminal.rows }, (_, row) =>
    Array.from({ length: terminal.cols }, (_, column): Cell => {
      const cell = active.getLine(active.baseY + row)?.getCell(column)
      return {
        glyph: cell?.getChars() || " ",
        colour: cell && colourIn(cell),
        bold: (cell?.isBold() ?? 0) !== 0,
        faint: (cell?.isDim() ?? 0) !== 0,
        underline: (cell?.isUnderline() ?? 0) !== 0,
        inverse: (cell?.isInverse() ?? 0) !== 0,
      }
    }),
  )
}
