import type { Canvas, Float } from "#ui/terminal"
import { placeOf } from "../svg/cells.ts"

/** The position of a label in one frame, in SVG units. */
export interface Step {
  readonly frame: number
  readonly x: number
  readonly y: number
}

/** The positions of one floating label in consecutive frames. */
export interface Way {
  readonly float: Float
  readonly steps: Step[]
}

/** The maximum distance that a label moves between two frames, in SVG units. */
const leap = 300

const isAlike = (a: Float, b: Float): boolean => a.words === b.words && a.style === b.style && a.isTall === b.isTall

/** Tracks floating labels across frames. The nearest identical label in the next frame is taken to be the same one. */
export const waysOf = (canvases: readonly Pick<Canvas, "floats">[]): readonly Way[] => {
  const ways: Way[] = []
  let open: readonly Way[] = []
  for (const [frame, { floats }] of canvases.entries()) {
    const now: Way[] = []
    for (const float of floats) {
      const [x, y] = placeOf(float)
      const far = ({ steps }: Way) => Math.hypot((steps.at(-1)?.x ?? 0) - x, (steps.at(-1)?.y ?? 0) - y)
      const [same] = open
        .filter((way) => !now.includes(way) && isAlike(way.float, float) && far(way) < leap)
        .sort((a, b) => far(a) - far(b))
      const way = same ?? { float, steps: [] }
      if (same === undefined) ways.push(way)
      way.steps.push({ frame, x, y })
      now.push(way)
    }
    open = now
  }
  return ways
}

/** The maximum deviation from a straight line that is ignored, in SVG units. */
const slack = 1.5

/** Simplifies a track to the points between which the motion is linear (Ramer-Douglas-Peucker). */
export const bendsOf = (steps: readonly Step[], startOf: (frame: number) => number): readonly Step[] => {
  const [first, last] = [steps[0], steps.at(-1)]
  if (first === undefined || last === undefined || steps.length < 3) return steps
  const whole = startOf(last.frame) - startOf(first.frame)
  const offs = steps.map(({ frame, x, y }) => {
    const share = (startOf(frame) - startOf(first.frame)) / whole
    return Math.hypot(first.x + (last.x - first.x) * share - x, first.y + (last.y - first.y) * share - y)
  })
  const most = Math.max(...offs)
  if (most < slack) return [first, last]
  const bend = offs.indexOf(most)
  return [...bendsOf(steps.slice(0, bend + 1), startOf).slice(0, -1), ...bendsOf(steps.slice(bend), startOf)]
}
