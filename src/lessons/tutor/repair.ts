/** Repair it, and verify: all repairs are put to the same three trials, and the one in which the chosen repair fails is played back. */
import { type Given, letterOf, lettersOf, placeOf, type Step } from "../given.ts"
import type { Repair } from "../lesson.ts"
import type { Fate } from "../played.ts"
import { costOf, failureIn, sayFates, trialWords } from "../words.ts"
import { type Act, type Course, gap, type Hint, hint, type Line } from "./act.ts"

export class RepairAct implements Act {
  readonly #course: Course
  readonly isOpen = false
  isOver = false
  #chosen: string | undefined
  /** Whether a trial is shown. */
  #isShown = false

  constructor(course: Course) {
    this.#course = course
  }

  get step(): Step {
    return this.#chosen === undefined ? "repair it" : "verify"
  }

  get given(): Given {
    return this.#chosen === undefined ? {} : { repair: this.#chosen }
  }

  get #repair(): Repair | undefined {
    return this.#course.lesson.repairs[placeOf(this.#chosen ?? "")]
  }

  #fatesOf(repair: Repair): readonly (Fate | undefined)[] {
    const { lesson, played } = this.#course
    return played.trials(lesson, repair).map((trial) => played.knownFate(trial))
  }

  /** Shows the trial in which the chosen repair failed, once it has: or the first, where it passed them all. */
  frame(): void {
    const repair = this.#repair
    if (repair === undefined || this.#isShown) return
    const { lesson, played, display } = this.#course
    const fates = this.#fatesOf(repair)
    const failure = failureIn(lesson, fates)
    const nth = failure?.nth ?? 0
    const trial = played.trials(lesson, repair)[nth]
    if (trial === undefined || (failure === undefined && fates.includes(undefined))) return
    this.#isShown = true
    const broken = failure && fates[nth]?.broken
    if (broken === undefined) display.show(trial, 0, true)
    else display.showBreak(trial, broken)
  }

  press(key: string): boolean {
    if (lettersOf(this.#course.lesson.repairs).includes(key)) {
      this.#chosen = key
      this.#isShown = false
    } else if (this.#chosen !== undefined && (key === "space" || key === "enter")) this.isOver = true
    else return false
    return true
  }

  get #verdict(): readonly Line[] {
    const repair = this.#repair
    if (repair === undefined) return []
    const { lesson } = this.#course
    const { waits, fails, passes } = trialWords(lesson)
    const fates = this.#fatesOf(repair)
    const failure = failureIn(lesson, fates)
    if (failure !== undefined)
      return [{ lead: "✗", words: `${this.#chosen} ${fails}: ${failure.says}.`, look: "bad" }, gap]
    if (fates.includes(undefined)) return [{ words: waits, look: "strong" }, gap]
    return [{ lead: "✔", words: `${this.#chosen} ${passes}.`, look: "ok" }, gap]
  }

  get lines(): readonly Line[] {
    const { lesson, played } = this.#course
    if (this.#chosen === undefined)
      return [
        { words: trialWords(lesson).asks, look: "strong" },
        gap,
        ...lesson.repairs.map(({ says }, nth) => ({ lead: letterOf(nth), words: says })),
      ]
    const rows = lesson.repairs.map((repair, nth): Line => {
      const fates = this.#fatesOf(repair)
      const isKnown = !fates.includes(undefined)
      const cost = isKnown ? costOf(played, lesson, repair)?.says : undefined
      return {
        lead: `${letterOf(nth)}  ${sayFates(lesson, fates)}`,
        words: `${repair.says}${cost === undefined ? "" : ` (${cost})`}`,
        look: failureIn(lesson, fates) ? "bad" : isKnown ? "ok" : "dim",
      }
    })
    return [...this.#verdict, ...rows]
  }

  get hints(): readonly Hint[] {
    const choose = hint(
      lettersOf(this.#course.lesson.repairs).join(" "),
      this.#chosen === undefined ? "choose" : "another",
    )
    return this.#chosen === undefined ? [choose] : [hint("space", "continue"), hint("r", "replay"), choose]
  }
}
