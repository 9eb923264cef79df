/** A story for somebody else: a page that plays it, a moving picture, or a diagram. And whatever the screen shows, as a picture. */
import * as Result from "effect/Result"
import { lessons } from "#lessons"
import { Film } from "#ui/stage"
import { diagramOf } from "./diagram.ts"
import { movingPicture } from "./moving.ts"
import { lessonPageOf, type Teaching } from "./page/lesson-page.ts"
import { scriptFor } from "./page/script.ts"
import { pageOf } from "./page/story-page.ts"
import type { Shared, Told } from "./told.ts"

export { contentsOf, type Written } from "./page/contents.ts"
export type { Teaching } from "./page/lesson-page.ts"
export { type Frame, pictureOf } from "./picture/picture.ts"

type Form = (told: Told) => Result.Result<string, string> | Promise<Result.Result<string, string>>

/** By the endings of their files. */
const forms: Readonly<Record<string, Form>> = {
  ".mmd": ({ film }) =>
    film.playback === undefined
      ? Result.fail("a diagram needs a violation, and this run has none; use .svg or .html")
      : Result.succeed(diagramOf(film)),
  ".svg": (told) => Result.succeed(movingPicture(told)),
  ".html": async (told) => Result.map(await scriptFor(told.result.scenario), (script) => pageOf(told, script)),
}

export const isForm = (ending: string): boolean => Object.hasOwn(forms, ending)

/** A story in a form, or one line that says why it cannot be told so. */
export const tellIn = async (ending: string, shared: Shared): Promise<Result.Result<string, string>> => {
  const { result, broken } = shared
  const { scenario, input, outcome } = result
  if (outcome === "stopped") return Result.fail("the run was stopped before it finished")
  const film = Film.whole(scenario, input, broken === undefined ? {} : { about: [broken.invariant] })
  return forms[ending]?.({ ...shared, film }) ?? Result.fail(`there is no file format ${ending}`)
}

/** The page of a lesson, or one line that says why there is none. */
export const teachIn = async (teaching: Teaching): Promise<Result.Result<string, string>> => {
  const { lesson, load, played } = teaching
  const { scenario } = played.input(lesson, {})
  const script = await scriptFor(scenario, lessons.includes(lesson) ? [] : load)
  return Result.map(script, (script) => lessonPageOf(teaching, script))
}
