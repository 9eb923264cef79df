/** Exports a run as an interactive HTML page, an animated SVG or a Mermaid diagram, and terminal frames as SVG. */
import * as Result from "effect/Result"
import { lessons } from "#lessons"
import { Film } from "#ui/stage"
import { diagramOf } from "./mermaid.ts"
import { scriptFor } from "./page/bundle.ts"
import { lessonPageOf, pageOf, type Teaching } from "./page/html.ts"
import type { Shared, Told } from "./summary.ts"
import { movingPicture } from "./svg/film.ts"

export type { Teaching } from "./page/html.ts"
export { contentsOf, type Written } from "./page/site-index.ts"
export { type Frame, pictureOf } from "./svg/svg.ts"

type Form = (told: Told) => Result.Result<string, string> | Promise<Result.Result<string, string>>

/** The export formats, by file extension. */
const forms: Readonly<Record<string, Form>> = {
  ".mmd": ({ film }) =>
    film.playback === undefined
      ? Result.fail("a diagram needs a violation, and this run has none; use .svg or .html")
      : Result.succeed(diagramOf(film)),
  ".svg": (told) => Result.succeed(movingPicture(told)),
  ".html": async (told) => Result.map(await scriptFor(told.result.scenario), (script) => pageOf(told, script)),
}

export const isForm = (ending: string): boolean => Object.hasOwn(forms, ending)

/** Exports a run in the format of a file extension, such as `.svg`. Returns the file's contents, or fails with a one-line reason. */
export const tellIn = async (ending: string, shared: Shared): Promise<Result.Result<string, string>> => {
  const { result, broken } = shared
  const { scenario, input, outcome } = result
  if (outcome === "stopped") return Result.fail("the run was stopped before it finished")
  const film = Film.whole(scenario, input, broken === undefined ? {} : { about: [broken.invariant] })
  return forms[ending]?.({ ...shared, film }) ?? Result.fail(`there is no file format ${ending}`)
}

/** Exports a lesson as an HTML page. Fails with a one-line reason if its script cannot be bundled. */
export const teachIn = async (teaching: Teaching): Promise<Result.Result<string, string>> => {
  const { lesson, load, played } = teaching
  const { scenario } = played.input(lesson, {})
  const script = await scriptFor(scenario, lessons.includes(lesson) ? [] : load)
  return Result.map(script, (script) => lessonPageOf(teaching, script))
}
