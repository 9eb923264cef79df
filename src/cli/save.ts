/** `--save FILE`: the ending of its name says what is written. A story for somebody else, or else the input, which `replay` reads. */
import { extname } from "node:path"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { formatReport, type Report } from "#report"
import { quote, type RunResult, saveInput, shellWord, versions, violatedIn, withLoaded, writeText } from "#run"
import { accept, note, refuse } from "./usage.ts"

interface Saved {
  readonly result: RunResult
  /** What broke, if anything did. */
  readonly report: Report | undefined
  /** The files that were loaded for it. */
  readonly load: readonly string[]
}

export const save = Effect.fnUntraced(function* (file: Option.Option<string>, { result, report, load }: Saved) {
  if (Option.isNone(file)) return
  const path = file.value
  const { isForm, tellIn } = yield* Effect.promise(() => import("#export"))
  const ending = extname(path).toLowerCase()
  if (!isForm(ending)) {
    yield* accept(saveInput(path, result.input, result.digest, report?.invariant ?? violatedIn(result)))
    yield* note(`saved; replay it with ${withLoaded(`snowglobe replay ${shellWord(path)}`, load)}`)
    return
  }
  const broken = report && {
    invariant: report.invariant,
    report: formatReport(report, { version: versions.snowglobe }),
  }
  const told = yield* Effect.promise(() => tellIn(ending, { result, load, ...(broken && { broken }) }))
  if (told._tag === "Failure") return yield* refuse(`cannot write ${quote(path)}: ${told.failure}`)
  yield* accept(writeText(path, told.success))
  // Whoever hands on a page hands on what it plays.
  const { file: source } = result.scenario
  if (ending === ".html" && source !== undefined)
    yield* note(`${quote(path)} contains the source code of ${quote(source)}`)
})
