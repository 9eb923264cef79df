/**
 * The controller of a lesson. It shows the tutor's text next to the cluster view, and forwards keys to the cluster view when the step
 * allows it.
 */
import { type Hint, hint, type Lesson, type Line, type Step, Tutor, type TutorOptions } from "#lessons"
import type { Scenario } from "#run"
import { bindingOf } from "../controls/keys.ts"
import type { Scene } from "../scene.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { LessonStage } from "./display.ts"

interface GuideOptions extends Omit<TutorOptions, "display"> {
  readonly number: number
  readonly scenarios: readonly Scenario[]
}

/** Everything that one frame of a lesson shows. */
export interface Sight {
  readonly step: Step
  readonly title: string
  readonly lines: readonly Line[]
  readonly hints: readonly Hint[]
  readonly scene: Scene
}

/** Whether a key only navigates, without changing the run. */
const looksAround = (key: string): boolean => ["time", "look"].includes(bindingOf(key)?.group ?? "")

export class Guide {
  readonly #lesson: Lesson
  readonly #number: number
  readonly #isTold: boolean
  readonly #stage: LessonStage
  readonly #tutor: Tutor
  /** Whether the learner has quit, or asked for the next lesson. */
  left: "no" | "quit" | "next" = "no"

  constructor({ number, scenarios, ...options }: GuideOptions) {
    this.#lesson = options.lesson
    this.#number = number
    this.#isTold = options.share === undefined
    this.#stage = new LessonStage(scenarios)
    this.#tutor = new Tutor({ ...options, display: this.#stage })
  }

  /** Advances by `millis` of wall time. Returns whether more frames are needed. */
  frame(millis: number): boolean {
    this.#stage.controller.frame(millis)
    this.#tutor.frame(millis)
    return this.#stage.controller.moving || this.#tutor.isBusy
  }

  /** Precomputes a slice of the runs that later steps need. Returns whether work remains. */
  work(): boolean {
    return this.#tutor.work()
  }

  press(key: string): void {
    const { controller } = this.#stage
    const { overlay, typing } = controller.scene()
    if (overlay !== undefined || typing) controller.press(key)
    else if (key === "q" || key === "Q" || key === "ctrl+c") this.left = "quit"
    else if (this.#tutor.press(key)) return
    else if (this.#tutor.step === "take away") {
      if (key === "space" || key === "enter") this.left = "next"
    } else if (this.#tutor.isOpen || looksAround(key) || key === "?") controller.press(key)
  }

  sight(): Sight {
    const { step, lines, hints } = this.#tutor
    return {
      step,
      title: `Lesson ${this.#number} ${glyphs.between} ${this.#lesson.title}`,
      lines,
      hints: [...(this.#isTold ? [hint("space", "continue")] : []), ...hints, hint("q", "quit")],
      scene: this.#stage.controller.scene(),
    }
  }
}
