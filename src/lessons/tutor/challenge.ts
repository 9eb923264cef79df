/**
 * The "break it" step, in its two forms: the student injects faults, or solves a puzzle. Both show the goal, the best known score (par)
 * and the student's score.
 */
import * as Result from "effect/Result"
import { DefinitionError } from "#kit"
import { formatFaults, parseTime } from "#run"
import { type Fault, faultShape } from "#world"
import {
  type Attempt,
  controlOf,
  formatScore,
  gradeAttempt,
  isBetterScore,
  isPuzzle,
  parOf,
  type Score,
  scoreOf,
  scoreOfFaults,
  withStudentFaults,
} from "../grading.ts"
import type { Puzzle } from "../lesson.ts"
import { indexOfLetter, letterOf, lettersOf, type Submission } from "../progress.ts"
import { gap, type Hint, hint, type Line, type StepContext, type StepHandler } from "./step.ts"

/** A millisecond, in microseconds. */
const milli = 1000

/**
 * Rounds faults to whole milliseconds, so that their text replays the same run. Faults that are still active end at `now`, or with
 * `keepActive` last until the recovery phase.
 */
const faultsAsOf = (faults: readonly Fault[], now: number, keepActive = false): readonly Fault[] =>
  faults.map((fault) => {
    if (keepActive && fault.for === undefined) return { ...fault, at: milli * Math.floor(fault.at / milli) }
    const lasting = Math.max(milli, milli * Math.ceil(((fault.for ?? now - fault.at) - 1) / milli))
    return {
      ...fault,
      at: milli * Math.floor(fault.at / milli),
      ...(faultShape(fault.kind).instant ? {} : { for: lasting }),
    }
  })

export class ChallengeStep implements StepHandler {
  readonly step = "break it"
  readonly isOpen = true
  readonly #context: StepContext
  isOver = false
  work: Iterator<void> | undefined
  #hintsShown = 0
  /** Whether the displayed faults are the best known solution or another student's. Those are not scored. */
  #isShown = false
  /** The last graded attempt. `#breaks` is the number of violations seen so far. */
  #graded: { readonly spelled: string; readonly attempt?: Attempt; readonly wrong?: string } | undefined
  #breaks = 0
  #best: string | undefined

  /** `shown` is another student's solution, which is replayed first. */
  constructor(context: StepContext, best: string | undefined, shown?: string) {
    this.#context = context
    this.#best = best
    this.#isShown = shown !== undefined
    if (shown === undefined) this.#begin()
    else this.#show(shown)
  }

  #begin(): void {
    const { lesson, runner, display } = this.#context
    const { on, at = "0" } = lesson.challenge
    display.show(runner.input(lesson, on), parseTime(at) ?? 0, true)
  }

  get submission(): Submission {
    return this.#best === undefined ? {} : { solution: this.#best }
  }

  /** The faults that the student has injected. */
  get #faults(): readonly Fault[] {
    const { lesson, runner, display } = this.#context
    const { faults } = runner.input(lesson, lesson.challenge.on).input
    return display.faults.filter(({ id }) => faults.every((each) => each.id !== id))
  }

  /** The time at which all faults end. The displayed run continues beyond it for as long as the student watches. */
  get #calmAt(): number {
    const { lesson, runner } = this.#context
    return runner.input(lesson, lesson.challenge.on).input.calmAt
  }

  /** The current time, capped at the time when all faults end. */
  get #now(): number {
    return Math.min(this.#context.display.head, this.#calmAt)
  }

  get #hasActiveFault(): boolean {
    const isOpen = this.#faults.some((fault) => fault.for === undefined && !faultShape(fault.kind).instant)
    return isOpen && this.#now < this.#calmAt
  }

  /** Grades the student's faults once they have all ended, or as soon as an invariant is violated. */
  frame(): void {
    const { display } = this.#context
    const faults = this.#faults
    // Do not pause at a violation that the student did not cause.
    if (faults.length === 0 && display.isBroken) display.turn(true)
    const hasNewViolation = display.breaks > this.#breaks
    this.#breaks = display.breaks
    if (faults.length === 0 || this.work !== undefined || (this.#hasActiveFault && !hasNewViolation)) return
    const spelled = formatFaults(faultsAsOf(faults, this.#now))
    if (spelled !== this.#graded?.spelled)
      this.work = this.#grade(spelled, formatFaults(faultsAsOf(faults, this.#now, true)))
  }

  *#grade(spelled: string, ifKeptActive: string): Generator<void> {
    const { lesson, runner } = this.#context
    const { challenge } = lesson
    for (const tried of new Set([spelled, ifKeptActive])) {
      const runnable = withStudentFaults(runner, lesson, tried)
      if (Result.isSuccess(runnable)) yield* runner.executeInSlices(runnable.success)
      const control = isPuzzle(challenge) ? undefined : withStudentFaults(runner, lesson, tried, controlOf(challenge))
      if (control !== undefined && Result.isSuccess(control)) yield* runner.executeInSlices(control.success)
      const graded = gradeAttempt(runner, lesson, tried)
      // If leaving the faults active does not reach the goal either, keep the first result.
      if (tried !== spelled && !(Result.isSuccess(graded) && graded.success.isMet)) break
      this.#graded = Result.match(graded, {
        onFailure: (wrong) => ({ spelled, wrong }),
        onSuccess: (attempt) => ({ spelled, attempt }),
      })
      if (this.#graded.attempt?.isMet === true) break
    }
    this.work = undefined
    const graded = this.#graded?.attempt
    const best = this.#score
    if (graded?.isMet === true && !this.#isShown && (best === undefined || isBetterScore(graded.score, best)))
      this.#best = graded.solution
  }

  get #score(): Score | undefined {
    const { lesson, runner } = this.#context
    return this.#best === undefined ? undefined : scoreOf(runner, lesson, this.#best)
  }

  press(key: string): boolean {
    if (key === "enter" || (key === "space" && this.#isMet)) this.isOver = true
    else if (key === "?" && this.#hintsShown < 2) this.#hintsShown++
    else if (key === "?") this.#restart(true)
    else if (key === "u" || key === "r") this.#restart(false)
    else return key === "d"
    return true
  }

  /** Starts again without faults, or shows the best known solution. */
  #restart(isShown: boolean): void {
    this.#isShown = isShown
    this.#graded = undefined
    this.#breaks = 0
    this.work = undefined
    if (isShown) this.#show(this.#context.lesson.challenge.par)
    else this.#begin()
  }

  #show(faults: string): void {
    const { lesson, runner, display } = this.#context
    const runnable = Result.getOrThrowWith(
      withStudentFaults(runner, lesson, faults),
      (line) => new DefinitionError(line),
    )
    const first = Math.min(...runnable.faults.map(({ at }) => at))
    display.show(runnable, Math.max(0, first - 1), true)
  }

  get #isMet(): boolean {
    return this.#graded?.attempt?.isMet === true
  }

  get #faultHelp() {
    const { challenge } = this.#context.lesson
    return this.#context.display.faultHelp(isPuzzle(challenge) ? undefined : challenge.family)
  }

  /** The line with the student's current score, and whether it reaches the goal. */
  get #statusLine(): Line {
    const faults = this.#faults
    const lead = this.#isShown ? "Run" : "You"
    if (faults.length === 0) return { lead, text: "nothing yet", look: "dim" }
    const now = formatScore(scoreOfFaults(faultsAsOf(faults, this.#now), this.#calmAt))
    const graded = this.#graded?.attempt
    if (graded !== undefined) {
      const text = `${formatScore(graded.score)}  ${graded.isMet ? "✔ reached" : "✗ not reached"}`
      return { lead, text, look: graded.isMet ? "ok" : "warn" }
    }
    return { lead, text: now, look: "warn" }
  }

  get lines(): readonly Line[] {
    const { lesson, runner } = this.#context
    const { goal, hints } = lesson.challenge
    const score = this.#score
    const par = parOf(runner, lesson)
    const graded = this.#graded
    const message =
      graded?.wrong ?? graded?.attempt?.reading.text ?? (this.#hintsShown > 0 ? undefined : this.#faultHelp.text)
    return [
      { lead: "Goal", text: goal, look: "strong" },
      { lead: "Par", text: formatScore(par) },
      this.#statusLine,
      ...(score === undefined
        ? []
        : [
            {
              lead: "Best",
              text: `${formatScore(score)}${isBetterScore(score, par) ? ", better than par" : ""}`,
              look: "ok",
            } as const,
          ]),
      gap,
      ...hints.slice(0, this.#hintsShown).map((text): Line => ({ text, look: "accent" })),
      ...(message === undefined ? [] : [{ text: message, look: "dim" } as const]),
    ]
  }

  get hints(): readonly Hint[] {
    return [
      this.#isMet ? hint("space", "continue") : hint("enter", "continue"),
      ...this.#faultHelp.hints.filter(({ keys }) => !(this.#isMet && keys === "space")),
      hint("u", "undo"),
      hint("?", this.#hintsShown < 2 ? "hint" : "solution"),
    ]
  }
}

export class PuzzleStep implements StepHandler {
  readonly step = "break it"
  readonly isOpen = false
  readonly #context: StepContext
  readonly #puzzle: Puzzle
  isOver = false
  #chosen: string
  #best: string | undefined
  #hintsShown = 0
  /** Whether the displayed letters are the best known solution or another student's. Those are not scored. */
  #isShown: boolean

  constructor(context: StepContext, puzzle: Puzzle, best: string | undefined, shown?: string) {
    this.#context = context
    this.#puzzle = puzzle
    this.#best = best
    this.#chosen = shown ?? ""
    this.#isShown = shown !== undefined
    this.#show()
  }

  /** Shows the puzzle's run. If the chosen pieces change the run, this plays the changed run from its start. */
  #show(): void {
    const { lesson, runner, display } = this.#context
    const { on, at = "0", runFor } = this.#puzzle
    const own = this.#chosen === "" ? undefined : runFor?.([...this.#chosen].map(indexOfLetter))
    display.show(runner.input(lesson, own ?? on), own ? 0 : (parseTime(at) ?? 0), own !== undefined)
  }

  get submission(): Submission {
    return this.#best === undefined ? {} : { solution: this.#best }
  }

  get #attempt() {
    const { lesson, runner } = this.#context
    return this.#chosen === "" ? undefined : Result.getOrUndefined(gradeAttempt(runner, lesson, this.#chosen))
  }

  frame(): void {}

  press(key: string): boolean {
    if (lettersOf(this.#puzzle.pieces).includes(key)) {
      if (this.#isShown) this.#choose("")
      if (!this.#chosen.includes(key)) this.#choose(`${this.#chosen}${key}`)
    } else if (key === "u") this.#choose(this.#chosen.slice(0, -1))
    else if (key === "?" && this.#hintsShown < 2) this.#hintsShown++
    else if (key === "?") this.#choose(this.#puzzle.par, true)
    else if (key === "enter" || (key === "space" && this.#attempt?.isMet === true)) this.isOver = true
    else return false
    return true
  }

  /** Sets the chosen letters, and records them if they are the best solution so far. */
  #choose(letters: string, isShown = false): void {
    this.#chosen = letters
    this.#isShown = isShown
    if (this.#puzzle.runFor !== undefined) this.#show()
    const graded = this.#attempt
    if (graded?.isMet !== true || isShown) return
    const { lesson, runner } = this.#context
    const best = this.#best === undefined ? undefined : scoreOf(runner, lesson, this.#best)
    if (best === undefined || isBetterScore(graded.score, best)) this.#best = letters
  }

  get lines(): readonly Line[] {
    const { lesson, runner } = this.#context
    const { goal, hints, pieces } = this.#puzzle
    const graded = this.#attempt
    const you =
      graded === undefined
        ? "nothing yet"
        : `${this.#chosen}, ${formatScore(graded.score)}  ${graded.isMet ? "✔ reached" : "✗ not reached"}`
    return [
      { lead: "Goal", text: goal, look: "strong" },
      { lead: "Par", text: formatScore(parOf(runner, lesson)) },
      { lead: this.#isShown ? "Run" : "You", text: you, look: graded?.isMet === true ? "ok" : "warn" },
      gap,
      ...pieces.map((text, nth): Line => {
        const letter = letterOf(nth)
        return { lead: letter, text, look: this.#chosen.includes(letter) ? "ok" : "plain" }
      }),
      gap,
      ...hints.slice(0, this.#hintsShown).map((text): Line => ({ text, look: "accent" })),
      ...(graded === undefined ? [] : [{ text: graded.reading.text, look: "dim" } as const]),
    ]
  }

  get hints(): readonly Hint[] {
    return [
      this.#attempt?.isMet === true ? hint("space", "continue") : hint("enter", "continue"),
      hint(lettersOf(this.#puzzle.pieces).join(" "), "choose"),
      hint("u", "undo"),
      hint("?", this.#hintsShown < 2 ? "hint" : "solution"),
    ]
  }
}
