/** A story as a moving picture: how something broke, or how it went where nothing did. */
import { frameMillis } from "#ui/stage"
import { Canvas } from "#ui/terminal"
import { designOf } from "./page/words.ts"
import { type Frame, pictureOf } from "./picture/picture.ts"
import type { Told } from "./told.ts"

const columns = 112
const mostRows = 30
/** Of the film's frames every so many is one of the picture: what moves goes steadily from one to the next. */
const every = 3
/** So much of a run is shown in which nothing broke, in frames. */
const most = 240
/** For how long the last one stays, in milliseconds. */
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
