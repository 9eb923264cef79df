/** What the steps of a lesson have in common: a run that is shown, and words beside it. */
import type { Family, Fault } from "#world"
import type { Lesson } from "../lesson.ts"
import type { Given, Step } from "../progress.ts"
import type { Fate, Playable, Played } from "../runner.ts"

/** Words beside the run, and what stands out to their left. */
export interface Line {
  readonly lead?: string
  readonly words: string
  readonly look?: "plain" | "dim" | "strong" | "accent" | "ok" | "warn" | "bad"
}

/** What lines are apart by, where there is room for it. */
export const gap: Line = { words: "" }

/** A key, and what it does. */
export interface Hint {
  readonly keys: string
  readonly label: string
}

export const hint = (keys: string, label: string): Hint => ({ keys, label })

/** Where runs are shown: on the screen of a terminal, or in a page. Instants are in microseconds. */
export interface Display {
  /** Shows a run as it is at an instant, where it stands still, or from which on it `plays`. */
  show(playable: Playable, at: number, plays?: boolean): void
  /** Shows how something breaks in a run. */
  showBreak(playable: Playable, broken: NonNullable<Fate["broken"]>): void
  /** Lets time go on, or stand still. */
  turn(isPlaying: boolean): void
  /** Whether something that broke is shown, and whether there is nothing more to be seen. */
  readonly isBroken: boolean
  readonly isOver: boolean
  /** How far the run has been played, and how often something had broken by then. */
  readonly head: number
  readonly breaks: number
  /** The faults of the run, with those that are somebody's own. */
  readonly faults: readonly Fault[]
  /** How somebody makes faults of a family, or of any, in words and by keys. */
  readonly strikes: (family: Family | undefined) => { readonly says: string; readonly hints: readonly Hint[] }
}

/** What all steps know. */
export interface StepContext {
  readonly lesson: Lesson
  readonly played: Played
  readonly display: Display
}

/** One step of a lesson, or two that belong together. */
export interface StepHandler {
  readonly step: Step
  readonly lines: readonly Line[]
  readonly hints: readonly Hint[]
  /** What was given by now. */
  readonly submission: Given
  readonly isOver: boolean
  /** Whether somebody may do something to the run. */
  readonly isOpen: boolean
  /** Something that is to be played before it can go on, a little at a time. */
  readonly work?: Iterator<void> | undefined
  /** A key that means something here; says whether it did. */
  press(key: string): boolean
  /** So many milliseconds have gone by on the wall. */
  frame(millis: number): void
}
