/** Leads somebody through a lesson, step by step, and remembers what they give. It reads no wall clock. */
import { parseTime } from "#run"
import { isPuzzle } from "../grading.ts"
import { after, beginning, type Notes, type Step } from "../progress.ts"
import { ChallengeStep, PuzzleStep } from "./challenge.ts"
import { QuestionStep, RepairStep } from "./multiple-choice.ts"
import { type StepHandler, type StepContext, gap, type Hint, hint, type Line } from "./step.ts"

export interface TutorOptions extends StepContext {
  readonly notes: Notes
  readonly keep: (notes: Notes) => void
  /** The line by which others can have it judged; none where the lesson is told to an audience. */
  readonly share?: (notes: Notes) => string
  /** Begins with the challenge, and with how somebody met it. */
  readonly shown?: string
}

export class Tutor {
  readonly #options: TutorOptions
  #notes: Notes
  /** The step that somebody is in; none once there is only a sentence to take away. */
  #act: StepHandler | undefined
  /** What is played ahead while they think. */
  readonly #ahead: Iterator<void>

  constructor(options: TutorOptions) {
    this.#options = options
    this.#notes = beginning(options.notes)
    this.#ahead = options.played.prefetch(options.lesson)
    const step = this.#notes.next ?? "predict"
    if (options.shown !== undefined) this.#act = this.#challenge(options.shown)
    else this.#act = options.share === undefined ? this.#toldOf(step) : this.#actOf(step)
    if (this.#act === undefined) this.#showMoment()
  }

  /** Shows the lesson's own run just before the moment that it asks about. */
  #showMoment(): void {
    const { lesson, played, display } = this.#options
    display.show(played.input(lesson, {}), Math.max(0, (parseTime(lesson.questions[0]?.at ?? "") ?? 0) - 1))
  }

  #question(nth: number, before: string): QuestionStep {
    const { lesson } = this.#options
    const question = lesson.questions[nth]
    if (question === undefined) throw new Error(`${lesson.title} has no question ${nth + 1}.`)
    return new QuestionStep(this.#options, question, before)
  }

  #challenge(shown?: string): StepHandler {
    const { challenge } = this.#options.lesson
    const { solution } = this.#notes
    return isPuzzle(challenge)
      ? new PuzzleStep(this.#options, challenge, solution, shown)
      : new ChallengeStep(this.#options, solution, shown)
  }

  /** An audience is shown what follows, without having answered. */
  #toldOf(step: Step): StepHandler | undefined {
    const { lesson } = this.#options
    const [question] = lesson.questions
    if (step === "watch" && question !== undefined) return new QuestionStep(this.#options, question, "", true)
    const act = this.#actOf(step)
    if (step === "verify") act?.press("a")
    return act
  }

  /** Whoever comes back to what follows from an answer is asked again. */
  #actOf(step: Step): StepHandler | undefined {
    if (step === "predict" || step === "watch") return this.#question(0, "")
    if (step === "break it") return this.#challenge()
    if (step === "take away") return undefined
    this.#showMoment()
    return new RepairStep(this.#options)
  }

  /** Lets wall time go by, in milliseconds. */
  frame(millis: number): void {
    this.#act?.frame(millis)
    this.#remember({ ...this.#notes, seconds: this.#notes.seconds + millis / 1000 })
  }

  /** Whether somebody waits for something to be played. */
  get isBusy(): boolean {
    return this.#act?.work !== undefined
  }

  /** Plays a little of what will be asked for; says whether there is more. */
  work(): boolean {
    const { done } = (this.#act?.work ?? this.#ahead).next()
    return done !== true
  }

  #remember(notes: Notes): void {
    this.#notes = { ...notes, ...this.#act?.submission }
  }

  /** A key that means something in this step; says whether it did. */
  press(key: string): boolean {
    const act = this.#act
    if (act?.press(key) !== true) return false
    if (act.isOver) this.#goOn(act)
    return true
  }

  #goOn(act: StepHandler): void {
    this.#remember(this.#notes)
    const { lesson, keep } = this.#options
    const { answers = "" } = this.#notes
    const isAsked = act.step === "watch" && answers.length < lesson.questions.length
    this.#notes = after(act.step, this.#notes)
    this.#act = isAsked ? this.#question(answers.length, answers) : this.#actOf(this.#notes.next ?? "take away")
    // There is nothing to be done in the last step.
    if (this.#act === undefined) this.#notes = after("take away", this.#notes)
    keep(this.#notes)
  }

  get step(): Step {
    return this.#act?.step ?? "take away"
  }

  /** Whether somebody may do something to the run. */
  get isOpen(): boolean {
    return this.#act?.isOpen === true
  }

  get lines(): readonly Line[] {
    if (this.#act !== undefined) return this.#act.lines
    const { lesson, share } = this.#options
    return [
      { words: lesson.takeAway, look: "strong" },
      ...(share === undefined
        ? []
        : [gap, { words: "To share:", look: "dim" } as const, { words: share(this.#notes) }]),
    ]
  }

  /** The keys that mean something now. In a talk, one key goes on whatever is shown. */
  get hints(): readonly Hint[] {
    const hints = this.#act?.hints ?? [hint("space", "next lesson")]
    return this.#options.share === undefined ? hints.filter(({ keys }) => keys !== "space" && keys !== "enter") : hints
  }
}
