/** `snowglobe lesson 2 --save FILE`: the lesson as a page; with another ending, the run that it is about. */
import { extname } from "node:path"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Teaching } from "#export"
import { lessons } from "#lessons"
import { quote, run, writeText } from "#run"
import { patiently, reportOn } from "../output/report.ts"
import { save } from "../save.ts"
import { accept, note, refuse } from "../usage.ts"

export const saveLesson = Effect.fnUntraced(function* (path: string, teaching: Teaching) {
  const { lesson, number, played, load } = teaching
  if (extname(path).toLowerCase() === ".html") {
    const { teachIn } = yield* Effect.promise(() => import("#export"))
    const page = yield* Effect.promise(() => teachIn(teaching))
    if (page._tag === "Failure") return yield* refuse(`cannot write ${quote(path)}: ${page.failure}`)
    yield* accept(writeText(path, page.success))
    yield* note(`saved lesson ${number} to ${quote(path)}; open it in a browser`)
    // Whoever hands on a page hands on what it plays.
    if (!lessons.includes(lesson))
      yield* note(`${quote(path)} contains the source code of ${load.map(quote).join(", ")}`)
    return
  }
  const { scenario, input } = played.input(lesson, {})
  const result = run(scenario, input)
  yield* save(Option.some(path), { result, report: reportOn(result, load, patiently), load })
})
