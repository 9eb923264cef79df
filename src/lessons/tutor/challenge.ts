/** Break it: the learner's own faults, under a goal, a par and a score that are always in sight. */
import * as Result from "effect/Result"
import { Mistake } from "#kit"
import { formatFaults, parseTime } from "#run"
import { type Fault, faultShape } from "#world"
import {
  type Attempt,
  attempt,
  isBetterScore,
  isPuzzle,
  parOf,
  sayTrouble,
  scoreOf,
  withStudentFaults,
  type Score,
  scoreOfFaults,
} from "../grading.ts"
import type { Puzzle } from "../lesson.ts"
import { type Given, letterOf, lettersOf, placeOf } from "../progress.ts"
import { type StepHandler, type StepContext, gap, type Hint, hint, type Line } from "./step.ts"

/** A millisecond, in microseconds. */
const milli = 1000

/**
 * Faults as they stand at an instant, in whole milliseconds: whoever spells them gets the same run. Those that nobody has ended may also go
 * on until the calm.
 */
const faultsAsOf = (faults: readonly Fault[], now: number, goOn = false): readonly Fault[] =>
  faults.map((fault) => {
    if (goOn && fault.for === undefined) return { ...fault, at: milli * Math.floor(fault.at / milli) }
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
  readonly #course: StepContext
  isOver = false
  work: Iterator<void> | undefined
  #hinted = 0
  /** Whether par is shown, which is no score of theirs. */
  #isShown = false
  /** What was judged last, and how often something had broken by then. */
  #judged: { readonly spelled: string; readonly attempt?: Attempt; readonly wrong?: string } | undefined
  #breaks = 0
  #best: string | undefined

  /** `shown` are faults of somebody else, which are played first. */
  constructor(course: StepContext, best: string | undefined, shown?: string) {
    this.#course = course
    this.#best = best
    this.#isShown = shown !== undefined
    if (shown === undefined) this.#begin()
    else this.#show(shown)
  }

  #begin(): void {
    const { lesson, played, display } = this.#course
    display.show(played.input(lesson, lesson.challenge.on), 0, true)
  }

  get submission(): Given {
    return this.#best === undefined ? {} : { solution: this.#best }
  }

  /** What the learner has done to the run. */
  get #faults(): readonly Fault[] {
    const { lesson, played, display } = this.#course
    const { faults } = played.input(lesson, lesson.challenge.on).input
    return display.faults.filter(({ id }) => faults.every((each) => each.id !== id))
  }

  /** When all faults end. On the stage the run goes on as it was for as long as somebody looks. */
  get #calmAt(): number {
    const { lesson, played } = this.#course
    return played.input(lesson, lesson.challenge.on).input.calmAt
  }

  /** Until when faults have lasted that nobody has ended. */
  get #now(): number {
    return Math.min(this.#course.display.head, this.#calmAt)
  }

  get #isInForce(): boolean {
    const isOpen = this.#faults.some((fault) => fault.for === undefined && !faultShape(fault.kind).instant)
    return isOpen && this.#now < this.#calmAt
  }

  /** Faults are judged once they have ended; and where something breaks meanwhile, as they stand by then, or if they go on. */
  frame(): void {
    const { display } = this.#course
    const faults = this.#faults
    // What breaks without a fault of theirs is no news.
    if (faults.length === 0 && display.isBroken) display.turn(true)
    const hasBroken = display.breaks > this.#breaks
    this.#breaks = display.breaks
    if (faults.length === 0 || this.work !== undefined || (this.#isInForce && !hasBroken)) return
    const spelled = formatFaults(faultsAsOf(faults, this.#now))
    if (spelled !== this.#judged?.spelled)
      this.work = this.#judge(spelled, formatFaults(faultsAsOf(faults, this.#now, true)))
  }

  *#judge(spelled: string, goingOn: string): Generator<void> {
    const { lesson, played } = this.#course
    for (const tried of new Set([spelled, goingOn])) {
      const struck = withStudentFaults(played, lesson, tried)
      if (Result.isSuccess(struck)) yield* played.executeInSlices(struck.success)
      const judged = attempt(played, lesson, tried)
      // What would not do if they went on either is told as it stands.
      if (tried !== spelled && !(Result.isSuccess(judged) && judged.success.isMet)) break
      this.#judged = Result.match(judged, {
        onFailure: (wrong) => ({ spelled, wrong }),
        onSuccess: (attempt) => ({ spelled, attempt }),
      })
      if (this.#judged.attempt?.isMet === true) break
    }
    this.work = undefined
    const judged = this.#judged?.attempt
    const best = this.#score
    if (judged?.isMet === true && !this.#isShown && (best === undefined || isBetterScore(judged.score, best)))
      this.#best = judged.solution
  }

  get #score(): Score | undefined {
    const { lesson, played } = this.#course
    return this.#best === undefined ? undefined : scoreOf(played, lesson, this.#best)
  }

  press(key: string): boolean {
    if (key === "enter" || (key === "space" && this.#isMet)) this.isOver = true
    else if (key === "h" && this.#hinted < 2) this.#hinted++
    else if (key === "h") this.#restart(true)
    else if (key === "u") this.#restart(false)
    else return key === "d"
    return true
  }

  /** Takes everything back; or shows how par is reached. */
  #restart(isShown: boolean): void {
    this.#isShown = isShown
    this.#judged = undefined
    this.#breaks = 0
    this.work = undefined
    if (isShown) this.#show(this.#course.lesson.challenge.par)
    else this.#begin()
  }

  #show(faults: string): void {
    const { lesson, played, display } = this.#course
    const struck = Result.getOrThrowWith(withStudentFaults(played, lesson, faults), (line) => new Mistake(line))
    const first = Math.min(...struck.faults.map(({ at }) => at))
    display.show(struck, Math.max(0, first - 1), true)
  }

  get #isMet(): boolean {
    return this.#judged?.attempt?.isMet === true
  }

  get #strikes() {
    const { challenge } = this.#course.lesson
    return this.#course.display.strikes(isPuzzle(challenge) ? undefined : challenge.family)
  }

  /** What the learner has by now, and whether that does it. */
  get #you(): Line {
    const faults = this.#faults
    const lead = this.#isShown ? "So" : "You"
    if (faults.length === 0) return { lead, words: "nothing yet", look: "dim" }
    const now = sayTrouble(scoreOfFaults(faultsAsOf(faults, this.#now), this.#calmAt))
    const judged = this.#judged?.attempt
    if (judged !== undefined) {
      const words = `${sayTrouble(judged.score)}  ${judged.isMet ? "✔ reached" : "✗ not reached"}`
      return { lead, words, look: judged.isMet ? "ok" : "warn" }
    }
    return { lead, words: now, look: "warn" }
  }

  get lines(): readonly Line[] {
    const { lesson, played } = this.#course
    const { goal, hints } = lesson.challenge
    const score = this.#score
    const par = parOf(played, lesson)
    const judged = this.#judged
    const said = judged?.wrong ?? judged?.attempt?.reading.says ?? (this.#hinted > 0 ? undefined : this.#strikes.says)
    return [
      { lead: "Goal", words: goal, look: "strong" },
      { lead: "Par", words: sayTrouble(par) },
      this.#you,
      ...(score === undefined
        ? []
        : [
            {
              lead: "Best",
              words: `${sayTrouble(score)}${isBetterScore(score, par) ? ": less than par" : ""}`,
              look: "ok",
            } as const,
          ]),
      gap,
      ...hints.slice(0, this.#hinted).map((words): Line => ({ words, look: "accent" })),
      ...(said === undefined ? [] : [{ words: said, look: "dim" } as const]),
    ]
  }

  get hints(): readonly Hint[] {
    return [
      this.#isMet ? hint("space", "continue") : hint("enter", "continue"),
      ...this.#strikes.hints.filter(({ keys }) => !(this.#isMet && keys === "space")),
      hint("u", "undo"),
      hint("h", this.#hinted < 2 ? "hint" : "solution"),
    ]
  }
}

export class PuzzleStep implements StepHandler {
  readonly step = "break it"
  readonly isOpen = false
  readonly #course: StepContext
  readonly #puzzle: Puzzle
  isOver = false
  #chosen: string
  #best: string | undefined
  #hinted = 0
  /** Whether the letters are not their own. */
  #isShown: boolean

  constructor(course: StepContext, puzzle: Puzzle, best: string | undefined, shown?: string) {
    this.#course = course
    this.#puzzle = puzzle
    this.#best = best
    this.#chosen = shown ?? ""
    this.#isShown = shown !== undefined
    this.#show()
  }

  /** The run that it is about; or that which the chosen letters make of it, from its beginning. */
  #show(): void {
    const { lesson, played, display } = this.#course
    const { on, at = "0", plays } = this.#puzzle
    const own = this.#chosen === "" ? undefined : plays?.([...this.#chosen].map(placeOf))
    display.show(played.input(lesson, own ?? on), own ? 0 : (parseTime(at) ?? 0), own !== undefined)
  }

  get submission(): Given {
    return this.#best === undefined ? {} : { solution: this.#best }
  }

  get #attempt() {
    const { lesson, played } = this.#course
    return this.#chosen === "" ? undefined : Result.getOrUndefined(attempt(played, lesson, this.#chosen))
  }

  /** The key for a hint: h, unless that chooses something. */
  get #asks(): string {
    return lettersOf(this.#puzzle.pieces).includes("h") ? "?" : "h"
  }

  frame(): void {}

  press(key: string): boolean {
    if (lettersOf(this.#puzzle.pieces).includes(key)) {
      if (this.#isShown) this.#take("")
      if (!this.#chosen.includes(key)) this.#take(`${this.#chosen}${key}`)
    } else if (key === "u") this.#take(this.#chosen.slice(0, -1))
    else if (key === this.#asks && this.#hinted < 2) this.#hinted++
    else if (key === this.#asks) this.#take(this.#puzzle.par, true)
    else if (key === "enter" || (key === "space" && this.#attempt?.isMet === true)) this.isOver = true
    else return false
    return true
  }

  /** Has these letters now, and keeps them where they are the best so far. */
  #take(letters: string, isShown = false): void {
    this.#chosen = letters
    this.#isShown = isShown
    if (this.#puzzle.plays !== undefined) this.#show()
    const judged = this.#attempt
    if (judged?.isMet !== true || isShown) return
    const { lesson, played } = this.#course
    const best = this.#best === undefined ? undefined : scoreOf(played, lesson, this.#best)
    if (best === undefined || isBetterScore(judged.score, best)) this.#best = letters
  }

  get lines(): readonly Line[] {
    const { lesson, played } = this.#course
    const { goal, hints, pieces } = this.#puzzle
    const judged = this.#attempt
    const you =
      judged === undefined
        ? "nothing yet"
        : `${this.#chosen}, ${sayTrouble(judged.score)}  ${judged.isMet ? "✔ reached" : "✗ not reached"}`
    return [
      { lead: "Goal", words: goal, look: "strong" },
      { lead: "Par", words: sayTrouble(parOf(played, lesson)) },
      { lead: this.#isShown ? "So" : "You", words: you, look: judged?.isMet === true ? "ok" : "warn" },
      gap,
      ...pieces.map((words, nth): Line => {
        const letter = letterOf(nth)
        return { lead: letter, words, look: this.#chosen.includes(letter) ? "ok" : "plain" }
      }),
      gap,
      ...hints.slice(0, this.#hinted).map((words): Line => ({ words, look: "accent" })),
      ...(judged === undefined ? [] : [{ words: judged.reading.says, look: "dim" } as const]),
    ]
  }

  get hints(): readonly Hint[] {
    return [
      this.#attempt?.isMet === true ? hint("space", "continue") : hint("enter", "continue"),
      hint(lettersOf(this.#puzzle.pieces).join(" "), "choose"),
      hint("u", "undo"),
      hint(this.#asks, this.#hinted < 2 ? "hint" : "solution"),
    ]
  }
}
