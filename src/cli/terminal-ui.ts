/**
 * Opens the screen, and says in plain text afterwards what came of it: verdict, token, and the line that plays it again. It
 * ends in 0 whatever was broken; only a signal or a defect of ours has another code.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { homedir } from "node:os"
import { dirname, join } from "node:path"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import {
  asciiOnly,
  firstViolated,
  inPart,
  isMistaken,
  legible,
  type RunResult,
  type Scenario,
  sayFaultAt,
  sayUntolerated,
  tokenOfRun,
  withLoaded,
} from "#run"
import type { Ended, Ending, Recent, ShowOptions } from "#ui"
import { patiently, reportOn, save } from "./output/report.ts"
import { exitWith, mistaken, ourDefect } from "./process/exit-code.ts"
import { refuse } from "./usage.ts"

const seconds = (micros: number): string => `${(micros / 1_000_000).toFixed(3)} s`

const signs = { violated: "✗", holds: "✔", unknown: "…" } as const

const sayTrial = ({ label, verdict, brokeAt }: Ending["designRuns"][number]): string =>
  `${label} ${signs[verdict]}${brokeAt === undefined ? "" : ` at ${seconds(brokeAt)}`}`

/** What a run came to, in one line. */
const sayResult = (result: RunResult): string => {
  const { input, verdict } = result
  const broken = firstViolated(result)
  const faults = input.faults.length === 0 ? "" : `, ${input.faults.map(sayFaultAt).join(", ")}`
  const came =
    broken?.violation === undefined
      ? verdict
      : `✗ ${inPart(broken.part, broken.name)} at ${seconds(broken.violation.at)}`
  return `${came}${faults}`
}

/** `load` are the files that were loaded for it. */
const tellEnding = ({ result, designRuns, otherwise }: Ending, load: readonly string[]): readonly string[] => {
  const { scenario, input, verdict } = result
  const broken = firstViolated(result)
  const token = tokenOfRun(result)
  const others = Object.entries(otherwise).map(([choice, value]) => ` --design ${choice}=${value}`)
  return [
    `${scenario.name}, seed ${input.seed}, ${seconds(input.calmAt)}: ${verdict}`,
    ...(broken?.violation === undefined
      ? []
      : [
          `✗ ${inPart(broken.part, broken.name)}, violated at ${seconds(broken.violation.at)}`,
          `  ${legible(input)(broken.violation.because)}`,
          ...(broken.untolerated === undefined ? [] : [`  ${sayUntolerated(broken.untolerated)}`]),
        ]),
    ...(input.faults.length === 0 ? [] : [`  faults: ${input.faults.map(sayFaultAt).join(", ")}`]),
    ...(designRuns.length < 2 ? [] : [`  designs: ${designRuns.map(sayTrial).join(" │ ")}`]),
    "",
    token === undefined
      ? "This run is too long for a token. Pass --save FILE next time to record it."
      : `replay  ${withLoaded(`npx snowglobe replay ${token}`, load)}`,
    ...(others.length === 0 ? [] : [`        to replay it under the other design, add${others.join("")}`]),
  ]
}

/** So many are remembered. */
const most = 12

const pathOf = ({ XDG_STATE_HOME: state }: NodeJS.ProcessEnv): string =>
  join(state || join(homedir(), ".local", "state"), "snowglobe", "recent.json")

const isRecent = (value: unknown): value is Recent => {
  const { token, words } = (value ?? {}) as Partial<Recent>
  return typeof token === "string" && typeof words === "string"
}

/** The latest first. */
const recentSessions = (env: NodeJS.ProcessEnv): readonly Recent[] => {
  try {
    const kept: unknown = JSON.parse(readFileSync(pathOf(env), "utf8"))
    return Array.isArray(kept) ? kept.filter(isRecent).slice(0, most) : []
  } catch {
    return []
  }
}

const rememberSession = (env: NodeJS.ProcessEnv, session: Recent): void => {
  const path = pathOf(env)
  const others = recentSessions(env).filter(({ token }) => token !== session.token)
  try {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, `${JSON.stringify([session, ...others].slice(0, most), undefined, 2)}\n`)
  } catch {
    // A home that cannot be written to is no reason to fail.
  }
}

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
