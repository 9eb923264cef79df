/** The headline, below the header, shows the system's status, the scenario's question and the active faults. */
import { sayFault } from "#run"
import { columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { style } from "../terminal/theme.ts"
import { plural } from "./format.ts"
import { fitting } from "./fitting.ts"
import type { Panel } from "./panel.ts"

/** The maximum width of the fault summary, in columns. */
const most = 60

export const headline: Panel = (canvas, scene) => {
  const { view, broken, playing } = scene
  if (scene.against !== undefined) {
    canvas.text(1, 0, "Both designs run the same workload and the same faults.", "strong")
    return
  }
  if (playing !== undefined) {
    const { title, description } = playing.playback.sequence
    const isBroken = broken !== undefined
    const mark = isBroken ? glyphs.violated : glyphs.cursor
    const taken = canvas.text(1, 0, `${mark} ${title}`, style(isBroken ? "bad" : "mark", "bold"))
    canvas.text(3 + taken, 0, description, "dim", canvas.width - taken - 4)
    return
  }
  let x = 1
  // If only one fits, prefer the question.
  const fits = columnsOf(scene.headline) + columnsOf(scene.question) + 3 <= canvas.width
  if (scene.headline !== "" && (fits || scene.question === ""))
    x += canvas.text(x, 0, scene.headline, "plain", canvas.width - x - 1) + 1
  x += canvas.text(x, 0, scene.question, style("accent", "bold"), canvas.width - x - 1)
  const room = canvas.width - x - 3
  const faults = view.troubles.map(({ fault }) => sayFault(fault))
  const ways = view.calm
    ? [`${glyphs.idle} faults have stopped`]
    : faults.length > 0
      ? [
          `${glyphs.fault} ${faults.join(` ${glyphs.between} `)}`,
          `${glyphs.fault} ${plural(faults.length, "active fault")}`,
          `${glyphs.fault} ${faults.length}`,
        ]
      : []
  canvas.right(canvas.width - 1, 0, fitting([...ways, ""], Math.min(most, room)), view.calm ? "info" : "bad")
}
