/** The interfaces between the tutor, the steps of a lesson, and the front end that displays them. */
import type { Fault, FaultFamily } from "#simulator/world"
import type { Lesson } from "../lesson.ts"
import type { LessonStep, Submission } from "../progress.ts"
import type { LessonRunner, RunnableInput, TrialResult } from "../runner.ts"

/** A line of text beside the run. `lead` is a highlighted label to its left. */
export interface TutorLine {
  readonly lead?: string
  /** Whether the text follows its label directly, instead of being aligned with the other lines. */
  readonly isInline?: boolean
  readonly text: string
  readonly look?: "plain" | "dim" | "strong" | "accent" | "ok" | "warn" | "bad"
}

/** A blank line, which a front end may drop if it lacks room. */
export const blankLine: TutorLine = { text: "" }

/** A key, and what it does. */
export interface KeyHint {
  readonly keys: string
  readonly label: string
}

export const hint = (keys: string, label: string): KeyHint => ({ keys, label })

/** The wall seconds in which a challenge plays from one pause to the next. */
export const legSeconds = 3

/** A front end that shows runs: the terminal UI or a web page. Times are in virtual microseconds. */
export interface RunDisplay {
  /**
   * Shows a run at the time `at`. It is paused unless `autoplay` is true. With `pauses`, it is shown on its board, and pauses at these
   * times instead of at violations. It then takes `legSeconds` from one to the next, and a fault does not resume it.
   */
  show(playable: RunnableInput, at: number, autoplay?: boolean, pauses?: readonly number[]): void
  /** Shows a violation and the steps that lead to it. */
  showBreak(playable: RunnableInput, broken: NonNullable<TrialResult["violation"]>): void
  /** Resumes or pauses the run. */
  turn(isPlaying: boolean): void
  /** Whether a violation is on display. `isOver` is whether the run has nothing more to show. */
  readonly isBroken: boolean
  readonly isOver: boolean
  readonly isPlaying: boolean
  /** The displayed time. */
  readonly head: number
  /** The faults of the run, including the student's. */
  readonly faults: readonly Fault[]
  /** The instructions and keys for injecting faults of one family, or of any family. */
  readonly faultHelp: (family: FaultFamily | undefined) => { readonly text: string; readonly hints: readonly KeyHint[] }
}

/** The context that every step receives. */
export interface StepContext {
  readonly lesson: Lesson
  readonly runner: LessonRunner
  readonly display: RunDisplay
}

/** The state and the key handling of one step, or of two related steps. */
export interface StepHandler {
  readonly step: LessonStep
  readonly lines: readonly TutorLine[]
  readonly hints: readonly KeyHint[]
  /** What the student has submitted so far. */
  readonly submission: Submission
  readonly isOver: boolean
  /** Whether the student may inject faults. */
  readonly isOpen: boolean
  /** A run that must finish before the step can continue. Each `next()` executes one slice. */
  readonly work?: Iterator<void> | undefined
  /** Handles a key. Returns false if the key has no meaning in this step. */
  press(key: string): boolean
  /** Advances by `millis` of wall-clock time. */
  frame(millis: number): void
}
