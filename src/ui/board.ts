/** Paints the marks of a board on a canvas. Where the terminal has no colours, patterns and letters replace them. */
import { type Boards, type Layout, type LayoutOptions, layOut, type Mark } from "#board"
import type { Colour } from "#kit"
import type { Canvas } from "./terminal/canvas.ts"
import { heights } from "./terminal/glyphs.ts"
import { on, style } from "./terminal/theme.ts"

type Of<Kind> = Mark & { readonly kind: Kind }

const borders = { thin: "╭╮╰╯─│", thick: "┏┓┗┛━┃", wall: "░░░░░░" } as const
/** The glyph of a wire, by the directions that meet in its cell: left 1, right 2, up 4, down 8. */
const joints = " ───│╯╰┴│╮╭┬│┤├┼"
const patterns: Partial<Record<Colour, string>> = { ok: "█", warn: "▒", bad: "✗", strong: "░", faint: "·" }

const paintFrame = (canvas: Canvas, { x, y, width, height, colour, line }: Of<"frame">): void => {
  const [topLeft, topRight, bottomLeft, bottomRight, across = "", down = ""] = borders[line]
  for (const side of [x, x + width - 1]) canvas.fill({ x: side, y, width: 1, height }, down, colour)
  canvas.text(x, y, `${topLeft}${across.repeat(width - 2)}${topRight}`, colour)
  canvas.text(x, y + height - 1, `${bottomLeft}${across.repeat(width - 2)}${bottomRight}`, colour)
}

const paintBar = (canvas: Canvas, { kind, x, y, width, shares }: Of<"tally" | "meter">): void => {
  const fill = (from: number, to: number, colour: Colour) => {
    const solid = kind === "tally" ? "▀" : "■"
    const glyph = canvas.isColourless ? (patterns[colour] ?? "▓") : solid
    canvas.fill({ x: x + from, y, width: to - from, height: 1 }, glyph, colour)
  }
  fill(0, width, "faint")
  const parts = shares.filter(([share]) => share > 0)
  let [sum, from] = [0, 0]
  for (const [nth, [share, colour]] of parts.entries()) {
    sum += share
    // A part that is not 0 gets at least one cell.
    const to = Math.min(width - (parts.length - 1 - nth), Math.max(from + 1, Math.round(sum * width)))
    fill(from, to, colour)
    from = Math.max(from, to)
  }
}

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
      const glyph = canvas.isColourless ? either.glyph : !upper ? "▄" : !lower || isSplit ? "▀" : "█"
      canvas.put(x + column, y + row, glyph, isSplit ? on(upper.colour, lower.colour) : either.colour)
    }
}

/** Paints a wire. `crossed` has the directions of the earlier wires in each cell. */
const paintWire = (canvas: Canvas, { path, colour }: Of<"wire">, crossed: Map<number, number>): void => {
  for (const [nth, [x, y]] of path.entries()) {
    let directions = (crossed.get(y * canvas.width + x) ?? 0) | (nth === 0 || nth === path.length - 1 ? 3 : 0)
    for (const [toX = x, toY = y] of [path[nth - 1] ?? [], path[nth + 1] ?? []])
      directions |= toX < x ? 1 : toX > x ? 2 : toY < y ? 4 : toY > y ? 8 : 0
    crossed.set(y * canvas.width + x, directions)
    canvas.put(x, y, joints[directions] ?? "", colour)
  }
}

export const paintMarks = (canvas: Canvas, marks: readonly Mark[]): void => {
  const crossed = new Map<number, number>()
  for (const mark of marks) {
    if (mark.kind === "text") {
      const { x, y, text, colour, look } = mark
      canvas.text(x, y, text, look === "chip" ? style(colour, "bold", "inverse") : look ? style(colour, look) : colour)
    } else if (mark.kind === "message")
      canvas.text(mark.x, mark.y, mark.text, mark.width > 1 ? style(mark.colour, "bold", "inverse") : mark.colour)
    else if (mark.kind === "frame") paintFrame(canvas, mark)
    else if (mark.kind === "wire") paintWire(canvas, mark, crossed)
    else if (mark.kind === "level") paintLevel(canvas, mark)
    else if (mark.kind === "ring") paintRing(canvas, mark)
    else paintBar(canvas, mark)
  }
}

/** Paints the tally, the columns and the caption on an empty canvas. Returns the layout, in which `nodeAt` finds a clicked node. */
export const paintBoards = (canvas: Canvas, boards: Boards, options: LayoutOptions = {}): Layout => {
  const layout = layOut(boards, canvas.width, canvas.height, options)
  paintMarks(canvas, layout.marks)
  return layout
}
