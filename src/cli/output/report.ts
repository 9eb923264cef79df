/** The report of a run that violates an invariant, as the commands print it: in colour where there is a terminal that wants it. */

import { extname } from "node:path"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { formatReport, loading, type Report, reportOf } from "#report"
import {
  firstViolated,
  inPart,
  quote,
  type RunResult,
  saveInput,
  shellWord,
  versions,
  violatedIn,
  withinTime,
  withLoaded,
  writeText,
} from "#run"
import { heapUsed } from "../process/heap.ts"
import { accept, note, refuse } from "../usage.ts"
import { Styled, wantsColour } from "./console.ts"

/** How long a run and its report take together, and the report at least, in milliseconds. */
const together = 6000
const least = 1000

/** Tells something of a run for whose sake others are played, as long as whoever waits has patience. */
export const patiently = <A>({ wallMillis }: RunResult, tell: () => A): A => {
  // What a long run has left behind makes room for the others.
  if (wallMillis > least) heapUsed(0)
  return withinTime(Math.max(least, together - wallMillis), tell)
}

/** The same, however long it takes. */
const atLeisure: typeof patiently = (_, tell) => tell()

/** The report on the `preferred` invariant if the run violates it, or else on the first violation, if there is one. */
export const reportOn = (
  result: RunResult,
  load: readonly string[],
  told = atLeisure,
  preferred?: string,
): Report | undefined => {
  const broken =
    result.invariants.find(({ part, name, verdict }) => verdict === "violated" && inPart(part, name) === preferred) ??
    firstViolated(result)
  if (broken === undefined) return undefined
  const { scenario, input } = result
  const finding = { scenario, input, result, invariant: inPart(broken.part, broken.name) }
  return loading(
    told(result, () => reportOf(finding)),
    load,
  )
}

export const printed = (report: Report, ascii: boolean): readonly Styled[] =>
  formatReport(report, { ascii, version: versions.snowglobe, colour: wantsColour() }).map((line) => new Styled(line))

interface Saved {
  readonly result: RunResult
  /** What broke, if anything did. */
  readonly report: Report | undefined
  /** The files that were loaded for it. */
  readonly load: readonly string[]
}

/** Handles `--save FILE`. The extension selects a page, an animation or a diagram. Any other file gets the input, which `replay` reads. */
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
