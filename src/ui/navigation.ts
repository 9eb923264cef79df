/** The places that the user can go to, and how one screen opens another. */
import type { Lesson } from "#lessons"
import type { Scenario } from "#simulator/run"
import type { SearchInfo } from "./search/playback.ts"
import type { SessionOptions } from "./session/session.ts"

/** A screen that is not open yet. Commands, rows of the home screen and keys all name one of these. */
export type Destination =
  /** `at` is the time to open at, in microseconds. */
  | { readonly _tag: "run"; readonly scenario: Scenario; readonly session: SessionOptions; readonly at?: number }
  /** `shown` has faults that solve the lesson's challenge. They are run first. */
  | { readonly _tag: "lesson"; readonly lesson: Lesson; readonly shown?: string }
  | { readonly _tag: "search"; readonly search: SearchInfo }
  | { readonly _tag: "talk" }

/** What a screen may request of the navigator. It needs nothing to go back, because the navigator handles Esc. */
export interface Navigation {
  /** Opens a screen above this one, which stands still until the user returns to it. */
  readonly open: (destination: Destination) => void
  /** Closes all screens but the home screen. */
  readonly goHome: () => void
  /** The scenario or the lesson that follows this one. Opening it replaces this screen. */
  readonly next: { readonly concept: string; readonly open: () => void } | undefined
}
