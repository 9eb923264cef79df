/**
 * The controller of a lesson. It shows the tutor's text next to the run, and forwards keys to the run when the step
 * allows it.
 */
import {
  hint,
  type KeyHint,
  type Lesson,
  type LessonStep,
  legSeconds,
  type RunDisplay,
  type RunnableInput,
  Tutor,
  type TutorLine,
  type TutorOptions,
} from "#lessons"
import type { Card, Scenario } from "#simulator/run"
import type { FaultFamily } from "#simulator/world"
import { SlicedComputation } from "../controls/background-work.ts"
import { Controller, type ControllerOptions } from "../controls/controller.ts"
import { bindingOf } from "../controls/key-bindings.ts"
import { showsBothSides } from "../diagrams/card.ts"
import type { Scene } from "../scene.ts"
import { Session } from "../session/session.ts"
import type { Size } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"

interface GuideOptions extends Omit<TutorOptions, "display"> {
  readonly number: number
  readonly scenarios: readonly Scenario[]
  /** The wall clock in milliseconds, which limits the time that a frame spends on views and cards. */
  readonly now?: () => number
  /** The size of the screen, until `resize` is called. */
  readonly size?: Size
}

/** Everything that one frame of a lesson shows. */
export interface LessonScene {
  readonly step: LessonStep
  readonly title: string
  readonly lines: readonly TutorLine[]
  readonly hints: readonly KeyHint[]
  readonly scene: Scene
  /** The card of the lesson's scenario, which the last step shows. */
  readonly summary: Scene["card"]
  /** Whether the frame has only text. That is the second page of the last step. */
  readonly isTextOnly: boolean
}

/** The rows below the card of the last step: its text and the keys. */
const summaryRows = 5

/** Whether the last step has room for both sides of its card. */
const showsWholeSummary = ({ width, height }: Size): boolean => showsBothSides({ width, height: height - summaryRows })

/** Whether a key only navigates, without changing the run. */
const isNavigationKey = (key: string): boolean =>
  key === "escape" || (["time", "look"].includes(bindingOf(key)?.group ?? "") && key !== "r")

export class Guide {
  readonly #lesson: Lesson
  readonly #number: number
  readonly #isInTalk: boolean
  readonly #stage: LessonStage
  readonly #tutor: Tutor
  readonly #now: GuideOptions["now"]
  /** The card of the last step, which is computed when that step is reached, and whether a small screen shows its worse side. */
  readonly #summary: SlicedComputation<Card | undefined>
  #isFlipped = false
  /** Whether the last step has turned from its card to its references. */
  #isTextOnly = false
  /** Whether the learner has quit, or asked for the next lesson. */
  exit: "no" | "quit" | "next" = "no"

  constructor({ number, scenarios, now, size, ...options }: GuideOptions) {
    this.#lesson = options.lesson
    this.#number = number
    this.#isInTalk = options.share === undefined
    this.#now = now
    this.#summary = new SlicedComputation(options.runner.summaryInSteps(options.lesson))
    this.#stage = new LessonStage({
      scenarios,
      isLesson: true,
      ...(now && { now }),
      ...(size && { size }),
    })
    this.#tutor = new Tutor({ ...options, display: this.#stage })
  }

  /** Advances by `millis` of wall time. Returns whether more frames are needed. */
  frame(millis: number): boolean {
    const hasMoved = this.#stage.controller.frame(millis)
    this.#tutor.frame(millis)
    const summary = this.#tutor.step === "summary" ? this.#summary : undefined
    summary?.work(this.#now)
    return hasMoved || this.#stage.controller.moving || this.#tutor.isBusy || summary?.isWorking === true
  }

  resize(width: number, height: number): void {
    this.#stage.resize({ width, height })
  }

  /** Computes a slice of what the screen waits for, or else of the runs that later steps need. Returns whether work remains. */
  work(): boolean {
    const isSummaryAwaited = this.#tutor.step === "summary" && this.#summary.isWorking
    if (isSummaryAwaited) this.#summary.work(this.#now)
    return isSummaryAwaited || this.#stage.controller.work() || this.#tutor.work()
  }

  press(key: string): void {
    const { controller } = this.#stage
    const { overlay, typing } = controller.scene()
    if (overlay !== undefined || typing) controller.press(key)
    else if (key === "q" || key === "ctrl+c") this.exit = "quit"
    // Another scenario or a search would replace the run that the lesson describes.
    else if (this.#tutor.press(key) || key === "p" || key === "s") return
    else if (this.#tutor.step === "summary") {
      const continues = key === "space" || key === "enter"
      if (continues && this.#isTextOnly) this.exit = "next"
      else if (continues) this.#isTextOnly = true
      else if (key === "d" && this.#isTextOnly) this.#isTextOnly = false
      else if (key === "d") this.#isFlipped = !this.#isFlipped
    } else if (this.#tutor.isOpen || isNavigationKey(key)) controller.press(key)
  }

  scene(): LessonScene {
    const { step, lines, hints } = this.#tutor
    const card = step === "summary" ? this.#summary.result : undefined
    const scene = this.#stage.controller.scene()
    const other = hint("tab", scene.card === undefined ? "next page" : "close")
    const flip = hint("d", "flip the card")
    const showsCard = step === "summary" && !this.#isTextOnly
    const onCard = [
      ...(this.#isInTalk ? [] : [hint("space", "continue")]),
      ...(card && !this.#stage.isLarge ? [flip] : []),
    ]
    const own = showsCard ? onCard : [...hints, this.#isTextOnly ? hint("d", "back to the card") : other]
    return {
      step,
      title: `Lesson ${this.#number} ${glyphs.between} ${this.#lesson.title}`,
      // The card leaves room only for the rule.
      lines: showsCard ? lines.slice(0, 1) : lines,
      hints: [...(this.#isInTalk ? [hint("space", "continue")] : []), ...own, hint("q", "quit")],
      isTextOnly: this.#isTextOnly,
      scene,
      summary: card && { card, side: (card.fix?.tone === "bad") === this.#isFlipped ? "fix" : "problem" },
    }
  }
}

/** Says which keys inject faults of a family into the selected node. */
const faultKeysOf = (
  family: FaultFamily | undefined,
  { node: { id, client }, focus: { region } }: Controller,
): string => {
  if (region !== undefined) return `x crashes all of ${region}, c isolates it`
  if (client && family === "node") return `${id} is a client, so select a server. x crashes it, z pauses it`
  if (client || family === "network") return `c isolates ${id}`
  return `x crashes ${id}, z pauses it${family === "node" ? "" : ", c isolates it"}`
}

/** The tutor's `RunDisplay`, implemented by a controller. */
class LessonStage implements RunDisplay {
  #options: Omit<ControllerOptions, "session">
  #controller: Controller | undefined

  constructor(options: Omit<ControllerOptions, "session">) {
    this.#options = options
  }

  resize(size: Size): void {
    this.#options = { ...this.#options, size }
    this.controller.resize(size.width, size.height)
  }

  get isLarge(): boolean {
    return this.#options.size !== undefined && showsWholeSummary(this.#options.size)
  }

  get controller(): Controller {
    if (this.#controller === undefined) throw new Error("A lesson shows a run before anything else.")
    return this.#controller
  }

  /** Shows a run at time `at`, but no earlier than the boot of its nodes. */
  show({ scenario, input }: RunnableInput, at: number, plays = false, pauses?: readonly number[]): void {
    const session = new Session(scenario, { input })
    const stops = pauses?.map((at) => ({ at, text: "", seconds: legSeconds }))
    this.#controller = new Controller({ ...this.#options, session, at: Math.max(1, at), ...(stops && { stops }) })
    if (plays) this.#controller.player.resume()
  }

  /** Pauses at the violation. The controller then computes its card by itself. */
  showBreak(playable: RunnableInput, { at }: { readonly at: number }): void {
    this.show(playable, at)
  }

  turn(isPlaying: boolean): void {
    if (!isPlaying) this.controller.player.pause()
    else if (this.isBroken) this.controller.press("space")
    else this.controller.player.resume()
  }

  get isBroken(): boolean {
    return this.controller.scene().mode === "broken"
  }

  get isOver(): boolean {
    return this.controller.scene().mode === "over"
  }

  get isPlaying(): boolean {
    return this.controller.player.isPlaying
  }

  get head(): number {
    return this.controller.session.at
  }

  get faults() {
    return this.controller.session.run.input.faults
  }

  faultHelp(family: FaultFamily | undefined) {
    return {
      text: `${faultKeysOf(family, this.controller)}. The same key undoes that.`,
      hints: [hint("↑↓", "select"), hint("f", "more faults")],
    }
  }
}
