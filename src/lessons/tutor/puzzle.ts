/** Find out: letters are chosen, one after the other, and what they come to is said at once. */
import * as Result from "effect/Result"
import { parseTime } from "#run"
import { attempt, isLess, parOf, sayTrouble, scoreOf } from "../challenge.ts"
import { type Given, letterOf, lettersOf, placeOf } from "../given.ts"
import type { Puzzle } from "../lesson.ts"
import { type Act, type Course, gap, type Hint, hint, type Line } from "./act.ts"

export class PuzzleAct implements Act {
  readonly step = "break it"
  readonly isOpen = false
  readonly #course: Course
  readonly #puzzle: Puzzle
  isOver = false
  #chosen: string
  #best: string | undefined
  #hinted = 0
  /** Whether the letters are not their own. */
  #isShown: boolean

  constructor(course: Course, puzzle: Puzzle, best: string | undefined, shown?: string) {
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

  get given(): Given {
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
    if (best === undefined || isLess(judged.trouble, best)) this.#best = letters
  }

  get lines(): readonly Line[] {
    const { lesson, played } = this.#course
    const { goal, hints, pieces } = this.#puzzle
    const judged = this.#attempt
    const you =
      judged === undefined
        ? "nothing yet"
        : `${this.#chosen}, ${sayTrouble(judged.trouble)}  ${judged.isMet ? "✔ reached" : "✗ not reached"}`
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
