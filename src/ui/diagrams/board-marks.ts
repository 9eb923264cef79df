/** Paints the marks of a board that are neither boxes nor text. Where the terminal has no colours, letters replace them. */
import type { Mark } from "#ui/board"
import type { Canvas } from "../terminal/canvas.ts"
import { heights } from "../terminal/glyphs.ts"
import { on } from "../terminal/theme.ts"

type Of<Kind> = Mark & { readonly kind: Kind }

export type ShapeMark = Extract<Mark, { readonly kind: "wire" | "message" | "level" | "ring" }>

export const isDrawing = (mark: Mark): mark is ShapeMark => ["wire", "message", "level", "ring"].includes(mark.kind)

/** The glyph of a wire, by the directions that meet in its cell: left 1, right 2, up 4, down 8. */
const joints = " ───│╯╰┴│╮╭┬│┤├┼"
const dashedJoints = joints.replaceAll("─", "╌").replaceAll("│", "┊")

const paintLevel = (canvas: Canvas, { x, y, height, share: [share, colour] }: Of<"level">): void => {
  for (let row = 0; row < height; row++) {
    const glyph = heights[Math.min(8, Math.ceil(share * height * 8) - 8 * row) - 1]
    if (glyph) canvas.put(x, y + height - 1 - row, canvas.isColourless && colour === "bad" ? "✗" : glyph, colour)
  }
}

/** Paints a ring with 2 pixels in each cell. */
const paintRing = (canvas: Canvas, { x, y, width, height, thickness, segments }: Of<"ring">): void => {
  const segmentAt = (column: number, pixel: number) => {
    const [dx, dy] = [column + 0.5 - height, pixel + 0.5 - height]
    const depth = height - Math.hypot(dx, dy)
    const turn = (Math.atan2(dx, -dy) / (2 * Math.PI) + 1) % 1
    return depth < 0 || depth > thickness ? undefined : segments[Math.floor(turn * segments.length)]
  }
  for (let row = 0; row < height; row++)
    for (let column = 0; column < width; column++) {
      const [upper, lower] = [segmentAt(column, 2 * row), segmentAt(column, 2 * row + 1)]
      const either = upper ?? lower
      if (either === undefined) continue
      const isSplit = upper && lower && upper.colour !== lower.colour && canvas.hasBackgrounds
      const blockWithUpper = lower === undefined || isSplit ? "▀" : "█"
      const block = upper === undefined ? "▄" : blockWithUpper
      const glyph = canvas.isColourless ? either.glyph : block
      canvas.put(x + column, y + row, glyph, isSplit ? on(upper.colour, lower.colour) : either.colour)
    }
}

/** The bit of a direction in the index of a joint: left, right, up or down. */
const directionBit = (dx: number, dy: number): number => {
  if (dx < 0) return 1
  if (dx > 0) return 2
  if (dy < 0) return 4
  return dy > 0 ? 8 : 0
}

/** Paints a wire. `crossed` has the directions of the earlier wires in each cell. */
const paintWire = (canvas: Canvas, { path, colour, isDashed }: Of<"wire">, crossed: Map<number, number>): void => {
  for (const [nth, [x, y]] of path.entries()) {
    let directions = crossed.get(y * canvas.width + x) ?? 0
    for (const [toX = x, toY = y] of [path[nth - 1] ?? [], path[nth + 1] ?? []])
      directions |= directionBit(toX - x, toY - y)
    crossed.set(y * canvas.width + x, directions)
    canvas.put(x, y, (isDashed ? dashedJoints : joints)[directions] ?? "", colour)
  }
}

export const paintDrawings = (canvas: Canvas, drawings: readonly ShapeMark[]): void => {
  const crossed = new Map<number, number>()
  for (const mark of drawings) {
    if (mark.kind === "wire") paintWire(canvas, mark, crossed)
    else if (mark.kind === "message") canvas.put(mark.x, mark.y, mark.text, mark.colour)
    else if (mark.kind === "level") paintLevel(canvas, mark)
    else paintRing(canvas, mark)
  }
}
