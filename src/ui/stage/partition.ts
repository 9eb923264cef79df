/** Draws a network partition as a jagged line, equidistant from the boxes on its two sides. */
import type { Fault } from "#world"
import { Dots, dotsPerColumn, dotsPerRow } from "../panels/braille.ts"
import type { Canvas, Rect } from "../terminal/canvas.ts"
import { style } from "../terminal/theme.ts"
import type { StageLayout } from "./geometry.ts"

const distance = ({ x, y, width, height }: Rect, px: number, py: number): number =>
  Math.hypot(Math.max(x - px, 0, px - (x + width - 1)) / 2, Math.max(y - py, 0, py - (y + height - 1)))

const partitionLine = (plan: StageLayout, sides: readonly (readonly number[])[], { width, height }: Canvas): Dots => {
  const places = plan.boxes
    .map(({ rect, nodes }) => {
      const pin = plan.pins?.get(nodes[0] ?? -1)
      return {
        rect: pin === undefined ? rect : { ...pin, width: 1, height: 1 },
        side: sides.findIndex((side) => nodes.some((node) => side.includes(node))),
      }
    })
    // On a map, ignore boxes on neither side, so that the line runs from edge to edge.
    .filter(({ side }) => plan.pins === undefined || side >= 0)
  // Clients are on neither side, so no line is drawn next to them.
  const sideAt = (x: number, y: number): number =>
    places.reduce(
      (nearest, { rect, side }) => {
        const far = distance(rect, x, y)
        return far < nearest.far ? { far, side } : nearest
      },
      { far: Number.POSITIVE_INFINITY, side: -1 },
    ).side
  const tooth = (at: number) => Math.abs((at % 6) - 3) - 1.5
  const dots = new Dots()
  let above: readonly number[] = []
  for (let row = 0; row < height * dotsPerRow; row++) {
    const here = Array.from({ length: width * dotsPerColumn }, (_, column) =>
      sideAt(column / dotsPerColumn + tooth(row) * 0.5, row / dotsPerRow + tooth(column) * 0.16),
    )
    for (const [column, side] of here.entries()) {
      const neighbours = [here[column - 1] ?? side, above[column] ?? side]
      if (side >= 0 && neighbours.some((other) => other >= 0 && other !== side))
        dots.put(column, row, style("bad", "bold"))
    }
    above = here
  }
  return dots
}

/** A cache of the partition lines of a layout. */
export class PartitionLines {
  readonly #plan: StageLayout
  readonly #indexOf: ReadonlyMap<string, number>
  readonly #cache = new Map<string, Dots>()

  constructor(plan: StageLayout, indexOf: ReadonlyMap<string, number>) {
    this.#plan = plan
    this.#indexOf = indexOf
  }

  paint(canvas: Canvas, faults: readonly Fault[]): void {
    for (const { kind, target } of faults) {
      if (kind !== "partition") continue
      let dots = this.#cache.get(target)
      if (dots === undefined) {
        const sides = target.split("|").map((side) => side.split("+").map((id) => this.#indexOf.get(id) ?? -1))
        dots = partitionLine(this.#plan, sides, canvas)
        this.#cache.set(target, dots)
      }
      dots.paint(canvas)
    }
  }
}
