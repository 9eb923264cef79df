/** The exit code a command ends in. Kept beside the process, so that commands can run inside a test. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { formatOutside } from "#explore"
import type { RunResult } from "#run"
import { defectCode, exitCodeOf } from "../output/json.ts"
import { note } from "../usage.ts"

export class Status extends Context.Service<Status, { code: number }>()("snowglobe/Status") {}

export const exitWith = (code: number) =>
  Effect.gen(function* () {
    const status = yield* Status
    status.code = code
  })

/** Says that something is our own mistake, and ends so. */
export const ourDefect = (line: string) => Effect.andThen(note(`internal error: ${line}`), exitWith(defectCode))

/** Says that a run ended by a mistake, whoever's, and ends so. */
export const mistaken = (line: string) =>
  Effect.andThen(note(`no verdict because of an error: ${line}`), exitWith(defectCode))

/** Ends as a run's verdict says, and says what no crash of it could take. */
export const exitAfter = Effect.fnUntraced(function* (result: RunResult) {
  const code = exitCodeOf(result)
  const outside = formatOutside(result.scenario)
  if (outside !== undefined) yield* note(outside)
  yield* code === defectCode ? mistaken(result.defect ?? result.outcome) : exitWith(code)
})
