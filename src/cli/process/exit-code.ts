/** A command's exit code. It is stored in a service instead of `process.exitCode`, so that commands can run inside a test. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { formatModuleState } from "#explore"
import type { RunResult } from "#run"
import { exitCodeOf, internalErrorCode } from "../output/json.ts"
import { note } from "../usage.ts"

export class ExitStatus extends Context.Service<ExitStatus, { code: number }>()("snowglobe/Status") {}

export const exitWith = (code: number) =>
  Effect.gen(function* () {
    const status = yield* ExitStatus
    status.code = code
  })

/** Reports a bug in Snowglobe and sets exit code 4. */
export const exitWithInternalError = (line: string) =>
  Effect.andThen(note(`internal error: ${line}`), exitWith(internalErrorCode))

/** Reports that a run ended in an error, in either Snowglobe or the system, and sets exit code 4. */
export const exitWithRunError = (line: string) =>
  Effect.andThen(note(`no verdict because of an error: ${line}`), exitWith(internalErrorCode))

/** Sets the exit code for a run's result, and warns about state outside the nodes, which simulated crashes do not erase. */
export const exitWithVerdict = Effect.fnUntraced(function* (result: RunResult) {
  const code = exitCodeOf(result)
  const outside = formatModuleState(result.scenario)
  if (outside !== undefined) yield* note(outside)
  yield* code === internalErrorCode ? exitWithRunError(result.defect ?? result.outcome) : exitWith(code)
})
