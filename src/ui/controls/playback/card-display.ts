/** Whether the narrator's card is on the screen, which side of it a small screen shows, and the violation that has opened it. */
import { hint, type KeyHint } from "#lessons"
import { type SideName, showsBothSides } from "../../diagrams/card.ts"
import type { Scene } from "../../scene.ts"
import type { ViolationInfo } from "../../session/session.ts"
import type { Size } from "../../terminal/canvas.ts"
import type { Narrator } from "./narrator.ts"

/** How long the board shows a violation before its card replaces it, in wall milliseconds. */
const violationMillis = 2500

type State =
  | { readonly _tag: "closed" }
  /** The run has paused at a violation. If the scenario wrote its card, that opens at the wall time `from`. */
  | { readonly _tag: "scheduled"; readonly violation: ViolationInfo; readonly from: number }
  /** The user or a stop has requested the card. */
  | { readonly _tag: "requested"; readonly violation: ViolationInfo | undefined }

/** What a card would cover. */
interface Screen {
  readonly hasDialog: boolean
  readonly pager: { readonly isList: boolean }
}

export class CardDisplay {
  readonly #narrator: Narrator
  /** The wall time of the current frame, in milliseconds. */
  readonly #wall: () => number
  readonly #screen: Screen
  #state: State = { _tag: "closed" }
  #side: SideName = "problem"

  constructor(narrator: Narrator, wall: () => number, screen: Screen) {
    this.#screen = screen
    this.#narrator = narrator
    this.#wall = wall
  }

  /** Starts to compute the card of a violation. A written card opens after a while, and a computed one only on request. */
  schedule(violation: ViolationInfo): void {
    this.#narrator.explain(violation.name)
    this.#state = { _tag: "scheduled", violation, from: this.#wall() + violationMillis }
    this.#side = "problem"
  }

  open(): void {
    this.#state = { _tag: "requested", violation: this.violation }
    this.#side = "problem"
  }

  /** Closes the card, and ends the pause at a violation. */
  close(): void {
    this.#state = { _tag: "closed" }
  }

  flip(): void {
    this.#side = this.#side === "problem" ? "fix" : "problem"
  }

  /** Whether no card is shown or awaited. */
  get isClosed(): boolean {
    return this.#state._tag === "closed"
  }

  /** The violation at which the run has paused. */
  get violation(): ViolationInfo | undefined {
    return this.#state._tag === "closed" ? undefined : this.#state.violation
  }

  /** Whether the board still has its time to show the violation. */
  get isDelayed(): boolean {
    return this.#state._tag === "scheduled" && this.#wall() < this.#state.from
  }

  /** Whether the user waits for a card that is still being computed. */
  get isAwaited(): boolean {
    return this.#state._tag === "requested" && this.#narrator.isExplaining
  }

  /** The card that is on the screen. */
  get shown(): Scene["card"] {
    const { card } = this.#narrator
    if (card === undefined || this.isClosed || this.isDelayed) return undefined
    // A list has keys of its own, which a card must not take from a user who has not requested it.
    const { pager, hasDialog } = this.#screen
    if (pager.isList && (hasDialog || this.#state._tag === "scheduled")) return undefined
    // A computed card has no question. It is made for debugging, so it never replaces the board by itself.
    return card.question === "" && this.#state._tag === "scheduled" ? undefined : { card, side: this.#side }
  }

  /** Whether `d` flips between the sides of the card, because the screen has room for only one. */
  flipsSides(size: Size): boolean {
    return this.shown?.card.fix !== undefined && !showsBothSides(size)
  }

  /** The keys of the card that is on the screen. `onward` has the keys that lead to the next scenario or continue the run. */
  hints(size: Size, onward: readonly KeyHint[]): readonly KeyHint[] {
    const [left, right] =
      this.shown?.card.problem.tone === "bad" ? ["the problem", "the fix"] : ["the first run", "the other run"]
    const hiddenSide = this.#side === "fix" ? left : right
    const play = this.#narrator.change === undefined ? [] : [hint("enter", `play ${right}`)]
    const flip = hint("d", this.flipsSides(size) ? `show ${hiddenSide}` : "designs")
    return [...play, flip, ...onward, hint("r", "restart"), hint(":", "source, report")]
  }
}
