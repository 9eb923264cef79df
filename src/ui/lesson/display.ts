/** The tutor's `Display`, implemented by the cluster view. */
import { type Display, hint, type Playable } from "#lessons"
import type { Scenario } from "#run"
import type { Family } from "#world"
import { Controller } from "../controls/controller.ts"
import { Session } from "../session/session.ts"

/** Returns the keys that inject faults of a family, with their description. */
const strikes = (family: Family | undefined): { readonly keys: string; readonly says: string } => {
  if (family === "network") return { keys: "i f", says: "i isolates the selected node" }
  if (family === "node") return { keys: "x f", says: "x crashes the selected node" }
  return { keys: "x i f", says: "x crashes the selected node, i isolates it" }
}

export class LessonStage implements Display {
  readonly #scenarios: readonly Scenario[]
  #controller: Controller | undefined

  constructor(scenarios: readonly Scenario[]) {
    this.#scenarios = scenarios
  }

  get controller(): Controller {
    if (this.#controller === undefined) throw new Error("A lesson shows a run before anything else.")
    return this.#controller
  }

  /** Shows a run at time `at`, but no earlier than the boot of its nodes. */
  show({ scenario, input }: Playable, at: number, plays = false): void {
    const session = new Session(scenario, { input })
    this.#controller = new Controller({ session, scenarios: this.#scenarios, at: Math.max(1, at) })
    session.playing = plays
  }

  /** Pauses at the violation. The controller then starts the playback by itself. */
  showBreak(playable: Playable, { at }: { readonly at: number }): void {
    this.show(playable, at)
  }

  turn(isPlaying: boolean): void {
    if (isPlaying && this.isBroken) this.controller.press("space")
    else this.controller.session.playing = isPlaying
  }

  get isBroken(): boolean {
    return this.controller.scene().mode === "broken"
  }

  get isOver(): boolean {
    return this.controller.scene().mode === "over"
  }

  get head(): number {
    return this.controller.session.head
  }

  get breaks(): number {
    return this.controller.session.breaks.length
  }

  get faults() {
    return this.controller.session.run.input.faults
  }

  strikes(family: Family | undefined) {
    const { keys, says } = strikes(family)
    return {
      says: `${says}; the same key undoes it. f lists all faults.`,
      hints: [hint("←→↑↓", "select"), hint(keys, "inject"), hint("H", "heal"), hint("space", "pause")],
    }
  }
}
