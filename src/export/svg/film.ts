/** Draws the film of a run as SVG: as one animated file, or frame by frame for an HTML page. */
import { frameMillis } from "#ui/stage"
import { Canvas } from "#ui/terminal"
import { designOf } from "../summary.ts"
import { type Frame, pictureOf } from "./svg.ts"
import type { Told } from "../told.ts"

const columns = 112
const mostRows = 30
/** The animation keeps 1 in this many frames of the film. CSS interpolates the motion between them. */
const every = 3
/** The maximum number of film frames shown of a run without a violation. */
const most = 240
/** How long the last frame is shown, in milliseconds. */
const hold = 4000

export const movingPicture = ({ film, result: { scenario, input } }: Told): string => {
  const { broken } = film
  const { count, told } = film.frames
  const [from, to] = broken === undefined ? [0, Math.min(count, most) - 1] : [told, count - 1]
  const rows = film.rowsIn(columns, mostRows)
  const frames: Frame[] = []
  for (let nth = from; nth < to + every; nth += every) {
    const isLast = nth >= to
    const canvas = Canvas.floating(columns, rows + 2)
    if (broken === undefined) canvas.text(0, 0, `✔ ${scenario.summary}`, "ok")
    else canvas.text(0, 0, `✗ ${broken.description}`, "bad")
    film.paint(canvas.within({ x: 0, y: 2, width: columns, height: rows }), film.shot(Math.min(nth, to)))
    frames.push({ canvas, millis: isLast ? hold : every * frameMillis })
  }
  return pictureOf(frames, `${scenario.name} · ${designOf(scenario, input)}`)
}
