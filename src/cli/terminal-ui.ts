/**
 * Opens the screen, and says in plain text afterwards what came of it: verdict, token, and the line that plays it again. It
 * ends in 0 whatever was broken; only a signal or a defect of ours has another code.
 */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { asciiOnly, isMistaken, type Scenario, tokenOfRun } from "#run"
import type { Ended, Ending, ShowOptions } from "#ui"
import { sayResult, tellEnding } from "./ending.ts"
import { recentSessions, rememberSession } from "./recent.ts"
import { patiently, reportOn } from "./output/report.ts"
import { save } from "./save.ts"
import { exitWith, mistaken, ourDefect } from "./process/exit-code.ts"
import { refuse } from "./usage.ts"

/** Whether there is a terminal that can show a screen, and somebody who can press keys. */
export const hasScreen = (): boolean =>
  process.stdin.isTTY === true &&
  process.stdout.isTTY === true &&
  process.env.TERM !== "dumb" &&
  !process.env.CI &&
  !process.env.INK_SCREEN_READER

const signalCodes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const

/** What the screen covered while it was open, and how it ended if nobody quit. */
export const explain = Effect.fnUntraced(function* (ended: Ended) {
  for (const line of ended.printed) yield* Console.error(line)
  if (ended.by === "signal") yield* exitWith(signalCodes[ended.signal])
  if (ended.by === "error") {
    const { error } = ended
    yield* ourDefect(error instanceof Error ? (error.stack ?? error.message) : String(error))
  }
})

type ScreenOptions = Pick<ShowOptions, "scenarios" | "session" | "ascii" | "at"> & {
  readonly save: Option.Option<string>
  /** The files that were loaded for it. */
  readonly load: readonly string[]
}

/** The screen, where it was asked for by name. */
export const screenOnly = Effect.fnUntraced(function* (
  scenario: Scenario,
  { json, ...options }: ScreenOptions & { readonly json: boolean },
) {
  if (json) return yield* refuse("--tui and --json cannot be combined; pass only one of them")
  if (!hasScreen()) return yield* refuse("--tui needs an interactive terminal; omit it to print the run as text")
  yield* screen(scenario, options)
})

/** Keeps a session for the next time that somebody picks one. */
const remember = ({ result }: Ending): void => {
  const token = tokenOfRun(result)
  if (token !== undefined) rememberSession(process.env, { token, words: sayResult(result) })
}

export const screen = Effect.fnUntraced(function* (scenario: Scenario, options: ScreenOptions) {
  const { show } = yield* Effect.promise(() => import("#ui"))
  const { stdin, stdout } = process
  const { save: file, load, ...rest } = options
  const { ended, ending, frame } = yield* Effect.promise(() =>
    show({ stdin, stdout, process, scenario, recent: recentSessions(process.env), ...rest }),
  )
  const { outcome, defect } = ending.result
  if (isMistaken(ending.result)) yield* mistaken(defect ?? outcome)
  yield* explain(ended)
  remember(ending)
  const told = [...(frame === undefined ? [] : [frame, ""]), ...tellEnding(ending, load)]
  yield* Console.log((options.ascii ? asciiOnly(told) : told).join("\n"))
  if (Option.isSome(file)) {
    yield* save(file, { result: ending.result, report: reportOn(ending.result, load, patiently), load })
  }
})
