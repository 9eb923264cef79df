/** What a batch came to, told as a report or as JSON, whoever has played it. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { keepInCorpus, outliving, type ShakeResult, unrepeatable } from "#explore"
import type { Design } from "#kit"
import { formatPass, loading, type Report, reportOf } from "#report"
import {
  encodeToken,
  plural,
  quote,
  type RunResult,
  run as runInput,
  type Scenario,
  tokenOfRun,
  withLoaded,
} from "#run"
import { breaksAfresh, type Shaken } from "../pool/pool.ts"
import type { Batch } from "../pool/worker-process.ts"
import { inCallback } from "../process/events.ts"
import { exitWith, mistaken, ourDefect } from "../process/exit-code.ts"
import { accept, note } from "../usage.ts"
import { printLines } from "./console.ts"
import { designOf, exitCodes, shakeJson } from "./json.ts"
import { printed, save } from "./report.ts"

/** How a batch went in which no violation was shrunk to a story. */
const tellTally = (
  scenario: Scenario,
  seed: number,
  tally: ShakeResult,
  design: Design,
  ascii: boolean,
): readonly string[] => {
  const { verdict, runs } = tally
  // Nothing broke, and a run did not end by itself: what it was is told beside.
  if (verdict === "violated") return [`${scenario.name}, seed ${seed}: no verdict after ${runs} passing runs`]
  return formatPass({ ...tally, verdict, scenario, seed, design: designOf(scenario, design) }, { ascii })
}

/** A violation played once more, and the line that plays it again. */
interface Played {
  readonly violation: ShakeResult["violations"][number]
  readonly result: RunResult
  readonly token: string | undefined
  /** Absent where the violation did not come back. */
  readonly report: Report | undefined
}

interface Telling {
  readonly scenario: Scenario
  readonly batch: Batch
  /** Files that bring scenarios of the user's own. */
  readonly load: readonly string[]
  readonly ascii: boolean
  readonly json: boolean
  /** A file for the first of them. */
  readonly save: Option.Option<string>
  /** A folder for all of them. */
  readonly corpus: Option.Option<string>
  /** How long it took, in real milliseconds. */
  readonly millis: number
}

export const tellShaken = Effect.fnUntraced(function* (telling: Telling, { result, cut, isRepeatable }: Shaken) {
  const { scenario, batch, load, ascii, json, corpus, millis } = telling
  const { seed, design = {}, invariant } = batch
  yield* inCallback
  const only = invariant === undefined ? {} : { only: invariant }
  const played = result.violations.map((violation): Played => {
    const again = runInput(scenario, violation.input, only)
    const token = tokenOfRun(again, violation.invariant)
    if (again.verdict !== "violated") return { violation, result: again, token, report: undefined }
    const { run, shrinks, drawnFrom, how } = violation
    const { runs: count, exercised, faultsFired } = result
    const found = {
      seed,
      run,
      runs: count,
      millis,
      steps: shrinks,
      exercised,
      faultsFired,
      drawnFrom,
      how,
      ...(batch.keepGoing && { seenIn: violation.seenIn }),
      ...(violation.otherwise && { otherwise: violation.otherwise }),
    }
    const finding = { scenario, input: again.input, result: again, invariant: violation.invariant, batch: found }
    return { violation, result: again, token, report: loading(reportOf(finding), load) }
  })
  if (Option.isSome(telling.save)) {
    const [first] = played
    if (first === undefined) yield* note(`no violation was found, so ${quote(telling.save.value)} was not written`)
    else yield* save(telling.save, { ...first, load })
  }
  if (Option.isSome(corpus)) {
    for (const { violation, result: again } of played) {
      const path = yield* accept(keepInCorpus(corpus.value, again.input, violation.invariant, again.digest))
      if (!json) yield* note(`saved the counterexample to ${path}`)
    }
  }
  // Systems of our own are tested for it.
  const lasting = yield* Effect.filter(load.length === 0 ? [] : played, ({ result: again, violation }) =>
    Effect.map(breaksAfresh(scenario, again.input, violation.invariant, load), (breaks) => !breaks),
  )
  const verdict = (cut || !isRepeatable) && result.verdict === "holds" ? "unknown" : result.verdict
  const told = { ...result, verdict }
  const reports = played.flatMap((each) => (each.report === undefined || lasting.includes(each) ? [] : [each.report]))
  yield* printLines(
    json
      ? [
          JSON.stringify({
            ...shakeJson(scenario, seed, told, played),
            ...(reports[0] && { report: reports[0], reports }),
          }),
        ]
      : [
          ...(reports.length === 0
            ? lasting.length > 0
              ? [`${scenario.name}, seed ${seed}: violated only after other runs, and not in a fresh process`]
              : !isRepeatable
                ? [`${scenario.name}, seed ${seed}: no verdict after ${result.runs} passing runs`]
                : tellTally(scenario, seed, told, design, ascii)
            : reports.flatMap((report, nth) => [...(nth === 0 ? [] : ["", ""]), ...printed(report, ascii)])),
          ...(cut ? ["", "interrupted, so these results are partial"] : []),
        ],
  )
  if (result.defect !== undefined) {
    const { input, line: what, hung } = result.defect
    // What does not come back has no digest, and must not be played here to get one.
    const digest = hung ? "0".repeat(8) : runInput(scenario, input, { keep: "nothing" }).digest
    const token = encodeToken(input, digest, scenario)
    const told = `${what}${token === undefined ? "" : `; ${withLoaded(`snowglobe replay ${token}`, load)}`}`
    if (!hung) return yield* mistaken(told)
    yield* note(told)
  }
  if (result.untold > 0) yield* note(`not shown: ${plural(result.untold, "other cause")}; fix the ones above first`)
  for (const { violation } of lasting) {
    yield* note(
      `run ${violation.run} violates ${violation.invariant} only after other runs: the same input passes in a fresh process. ` +
        outliving(scenario),
    )
  }
  if (!isRepeatable) return yield* mistaken(unrepeatable(scenario))
  if (lasting.length === 0 && played.some(({ result: again }) => again.verdict !== "violated")) {
    return yield* ourDefect("replaying a counterexample did not reproduce its violation")
  }
  yield* exitWith(exitCodes[verdict])
})
