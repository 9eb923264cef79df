import type { Scenario } from "#run"
import type { Ended } from "./app.tsx"
import type { Recent } from "./picker.ts"
import type { Ending, SessionOptions } from "./session/session.ts"

export interface ShowOptions {
  readonly stdin: NodeJS.ReadStream
  readonly stdout: NodeJS.WriteStream
  readonly process: NodeJS.Process
  readonly ascii: boolean
  readonly scenario: Scenario
  /** The scenarios that the menu offers. */
  readonly scenarios: readonly Scenario[]
  /** Earlier sessions, newest first. */
  readonly recent: readonly Recent[]
  readonly session: SessionOptions
  /** The time to open at, in microseconds. */
  readonly at?: number
}

/** Why the UI exited, the session's result, and the last frame if the user chose to keep it. */
export interface Shown {
  readonly ended: Ended
  readonly ending: Ending
  readonly frame: string | undefined
}
