import { replayCommand, withLoaded } from "#run"
import { escaped } from "../svg/cells.ts"
import type { Told } from "../told.ts"
import { details, drawing, written } from "./html.ts"
import { shortened } from "./embedded-run.ts"
import { designOf, lookOf, stepsOf, verdictMarks, verdictOf } from "../summary.ts"

const sentence = (words: string): string => `${words.slice(0, 1).toUpperCase()}${words.slice(1).replace(/\.$/, "")}.`

export const pageOf = ({ film, result, load, home, broken: shared }: Told, script: string): string => {
  const { broken } = film
  const { scenario, input } = result
  const look = lookOf(film)
  const mark = verdictMarks[look]
  const verdict = escaped(verdictOf(film) ?? "")
  const command = replayCommand(result)
  return written({
    title: `${mark} ${broken?.name ?? ""} · ${scenario.name}`,
    about: escaped(broken === undefined ? scenario.name : `${scenario.name}: ${scenario.summary}`),
    heading: escaped(broken?.description ?? sentence(scenario.summary)),
    look,
    verdict,
    caption: escaped(`${mark} ${designOf(scenario, input)}`),
    picture: drawing(film, film.shot(film.frames.count - 1), verdict),
    steps: stepsOf(film),
    command: command === undefined ? "This run is too long for a replay command." : withLoaded(command, load),
    more: shared === undefined ? "" : details("Full report", shared.report),
    sent: {
      input: shortened(scenario, input),
      from: film.opening,
      about: broken === undefined ? scenario.about : [broken.name],
      load,
    },
    script,
    home,
  })
}
