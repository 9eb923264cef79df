/** The cluster view as a panel, for one run or for two designs side by side. It has no border, to save space. */
import { paintVersus } from "../stage/versus.ts"
import type { Panel } from "./panel.ts"

/** One second, in microseconds. */
const second = 1_000_000

export const stage: Panel = (
  canvas,
  { stage: shown, view, speed, selected, link, beside, playing, against, designRuns },
) => {
  const glance = { rate: speed * second, selected, link, before: beside?.view?.nodes }
  if (against === undefined || beside === undefined) {
    shown.paint(canvas, { ...glance, view, playing })
    return
  }
  const [loser, winner] = [designRuns.at(-2), designRuns.at(-1)]
  paintVersus(
    canvas,
    [
      { stage: against, view: beside.view ?? view, design: loser, playing },
      { stage: shown, view, design: winner, playing: undefined },
    ],
    { ...glance, before: undefined },
  )
}
