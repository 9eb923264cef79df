/** Predict, and watch: time stands still until somebody answers; then it goes on, and shows who is right. */
import { parseTime } from "#run"
import { costOf, firstFailedTrial, formatTrialMarks, formatAlternative, formatGrade, trialLabels } from "../format.ts"
import { type GradedAnswer, replyTo } from "../grading.ts"
import type { RunSpec, Question, Repair } from "../lesson.ts"
import { type Given, letterOf, lettersOf, placeOf, type Step } from "../progress.ts"
import type { Fate } from "../runner.ts"
import { type StepHandler, type StepContext, gap, type Hint, hint, type Line } from "./step.ts"

/** For how long an answer is kept back at most, and how much of the run one more key shows, in milliseconds on the wall. */
const maxWatchMillis = 12_000
const peekMillis = 700

export class QuestionStep implements StepHandler {
  readonly #course: StepContext
  readonly #question: Question
  readonly #before: string
  readonly isOpen = false
  isOver = false
  /** Empty where the run is shown to people who were not asked. */
  #given: string | undefined
  #reply: GradedAnswer | undefined
  /** Whether the run is played in which the answer is right. */
  #isElsewhere = false
  /** For how many milliseconds time still goes by. */
  #left = 0

  /** `before` are the answers to earlier questions; whoever is told the lesson is asked nothing. */
  constructor(course: StepContext, question: Question, before: string, isTold = false) {
    this.#course = course
    this.#question = question
    this.#before = before
    this.#show({})
    if (isTold) this.#goOn("")
  }

  /** Lets time go on, now that somebody has answered. */
  #goOn(given: string): void {
    this.#given = given
    this.#left = maxWatchMillis
    this.#course.display.turn(true)
  }

  /** Shows a run just before the moment that is asked about, or from there on. */
  #show(play: RunSpec, plays = false): void {
    const { lesson, played, display } = this.#course
    display.show(played.input(lesson, play), Math.max(0, (parseTime(this.#question.at) ?? 0) - 1), plays)
  }

  get step(): Step {
    return this.#given === undefined ? "predict" : "watch"
  }

  get submission(): Given {
    return { answers: `${this.#before}${this.#given ?? ""}` }
  }

  frame(millis: number): void {
    if (this.#left <= 0) return
    this.#left -= millis
    if (this.#given === undefined) {
      if (this.#left <= 0) this.#course.display.turn(false)
      return
    }
    const { isBroken, isOver } = this.#course.display
    if (this.#left <= 0 || isBroken || isOver) this.#answer()
  }

  #answer(): void {
    const { lesson, played } = this.#course
    this.#left = 0
    this.#reply ??= replyTo(played, lesson, this.#question, this.#given ? placeOf(this.#given) : undefined)
  }

  press(key: string): boolean {
    if (this.#given === undefined) {
      if (lettersOf(this.#question.answers).includes(key)) this.#goOn(key)
      else if (key === "space") {
        this.#left = peekMillis
        this.#course.display.turn(true)
      } else return false
      return true
    }
    const other = this.#reply?.refuted?.answer.rightIf
    if (this.#reply === undefined && key === "space") this.#answer()
    else if (key === "space" || key === "enter") this.isOver = this.#reply !== undefined
    else if (key === "y" && other !== undefined) {
      this.#isElsewhere = true
      this.#show(other, true)
    } else if (key === "r") this.#show(this.#isElsewhere ? (other ?? {}) : {}, true)
    else return false
    return true
  }

  get lines(): readonly Line[] {
    const { lesson } = this.#course
    const { asks, answers } = this.#question
    if (this.#given === undefined)
      return [
        { words: lesson.scene, look: "dim" },
        gap,
        { words: asks, look: "strong" },
        gap,
        ...answers.map(({ says }, nth) => ({ lead: letterOf(nth), words: says })),
      ]
    const said = answers[placeOf(this.#given)]?.says
    if (this.#reply === undefined)
      return [{ words: said === undefined ? asks : `You predicted “${said}”. Watch the run.`, look: "strong" }]
    const refuted = formatAlternative(this.#reply)
    const { isRight } = this.#reply
    return [
      {
        lead: isRight === false ? "✗" : "✔",
        words: formatGrade(this.#reply),
        look: isRight === false ? "bad" : "ok",
      },
      gap,
      ...(refuted === undefined ? [] : [{ words: refuted, look: this.#isElsewhere ? "strong" : "plain" } as const]),
      ...(this.#isElsewhere ? [{ words: "This is that run.", look: "ok" } as const] : []),
    ]
  }

  get hints(): readonly Hint[] {
    if (this.#given === undefined)
      return [
        hint(lettersOf(this.#question.answers).join(" "), "answer"),
        hint("space", "run a little further"),
        hint(", .", "step"),
      ]
    if (this.#reply === undefined) return [hint("space", "skip to the answer")]
    const canBeRight = this.#reply.refuted !== undefined && !this.#isElsewhere
    return [
      hint("space", "continue"),
      ...(canBeRight ? [hint("y", "show a run where you are right")] : []),
      hint("r", "replay"),
    ]
  }
}

export class RepairStep implements StepHandler {
  readonly #course: StepContext
  readonly isOpen = false
  isOver = false
  #chosen: string | undefined
  /** Whether a trial is shown. */
  #isShown = false

  constructor(course: StepContext) {
    this.#course = course
  }

  get step(): Step {
    return this.#chosen === undefined ? "repair it" : "verify"
  }

  get submission(): Given {
    return this.#chosen === undefined ? {} : { repair: this.#chosen }
  }

  get #repair(): Repair | undefined {
    return this.#course.lesson.repairs[placeOf(this.#chosen ?? "")]
  }

  #fatesOf(repair: Repair): readonly (Fate | undefined)[] {
    const { lesson, played } = this.#course
    return played.trials(lesson, repair).map((trial) => played.cachedTrial(trial))
  }

  /** Shows the trial in which the chosen repair failed, once it has: or the first, where it passed them all. */
  frame(): void {
    const repair = this.#repair
    if (repair === undefined || this.#isShown) return
    const { lesson, played, display } = this.#course
    const fates = this.#fatesOf(repair)
    const failure = firstFailedTrial(lesson, fates)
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
    const { waits, fails, passes } = trialLabels(lesson)
    const fates = this.#fatesOf(repair)
    const failure = firstFailedTrial(lesson, fates)
    if (failure !== undefined)
      return [{ lead: "✗", words: `${this.#chosen} ${fails}: ${failure.says}.`, look: "bad" }, gap]
    if (fates.includes(undefined)) return [{ words: waits, look: "strong" }, gap]
    return [{ lead: "✔", words: `${this.#chosen} ${passes}.`, look: "ok" }, gap]
  }

  get lines(): readonly Line[] {
    const { lesson, played } = this.#course
    if (this.#chosen === undefined)
      return [
        { words: trialLabels(lesson).asks, look: "strong" },
        gap,
        ...lesson.repairs.map(({ says }, nth) => ({ lead: letterOf(nth), words: says })),
      ]
    const rows = lesson.repairs.map((repair, nth): Line => {
      const fates = this.#fatesOf(repair)
      const isKnown = !fates.includes(undefined)
      const cost = isKnown ? costOf(played, lesson, repair)?.says : undefined
      return {
        lead: `${letterOf(nth)}  ${formatTrialMarks(lesson, fates)}`,
        words: `${repair.says}${cost === undefined ? "" : ` (${cost})`}`,
        look: firstFailedTrial(lesson, fates) ? "bad" : isKnown ? "ok" : "dim",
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
