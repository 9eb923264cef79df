/**
 * The guided first minute. It follows one order at a time, rests at each of its milestones, and gives one instruction:
 *
 * 1. One order crosses the five columns (`intro`).
 * 2. The run plays on (`waiting`), and pauses while a confirmed order has only 1 copy (`chance`).
 * 3. The user takes out its region (`outage`), and the order is lost (`loss`). If none is (`miss`), the user can heal it and try again.
 * 4. The same outage is replayed with the fix (`fix`).
 * 5. A search finds the loss by itself. Its run gets a new tour (`counterexample`), which continues with `loss` and `fix`.
 *
 * The names in parentheses are the tags of `Phase`. With other faults or another design, the user leaves the tour (`free`).
 *
 * This class handles the keys, and connects three parts: the `TourProgress` derives the current `Phase` from the run, the `Pacer` plays it, and
 * `tourScreen` describes it.
 */
import { isTagged } from "effect/Predicate"
import { type Design, spellDesign } from "#simulator/kit"
import type { DesignRunLabel } from "../../session/design-runs.ts"
import type { Commands } from "../commands.ts"
import { Pacer, sliceMicros } from "./pacer.ts"
import type { Phase } from "./phase.ts"
import { TourProgress } from "./progress.ts"
import { type TourScreen, targetRegion, tourScreen } from "./screen.ts"

/** Any key skips the introduction, except those for quitting and for help. */
const skipsIntro = (key: string): boolean => key !== "q" && key !== "?"

/** The keys that crash and isolate the selection. */
const isOutageKey = (key: string): boolean => key === "x" || key === "c"

/** What a key does in a phase. */
type KeyMeaning =
  /** What it does without a tour. */
  | { readonly _tag: "usual" }
  /** Nothing at all. */
  | { readonly _tag: "ignored" }
  /** `act` replaces its usual binding. */
  | { readonly _tag: "action"; readonly act: () => void }

const usual: KeyMeaning = { _tag: "usual" }
const ignored: KeyMeaning = { _tag: "ignored" }
const action = (act: () => void): KeyMeaning => ({ _tag: "action", act })

export class Tour {
  /** The time at which the session opens, in microseconds. It is just before the first order to follow. */
  readonly opensAt: number
  readonly #controller: Commands
  readonly #progress: TourProgress
  readonly #pacer: Pacer
  /** Whether the user has started the search of part 5. */
  #hasSearched = false

  /** Returns a tour if the scenario has one, and the session plays its script or one of its counterexamples. */
  static of(controller: Commands): Tour | undefined {
    const { scenario, isCounterexample, open: isOpenEnded, hasScriptedFaults } = controller.session
    const from = scenario.opening?.tourFrom
    if (from === undefined) return undefined
    if (isCounterexample) return new Tour(controller, 0)
    return isOpenEnded && hasScriptedFaults ? new Tour(controller, from * 1000) : undefined
  }

  /** Starts with the first order from a time in microseconds. */
  private constructor(controller: Commands, from: number) {
    const { session } = controller
    const firstOrder = session.run.input.operations.find(({ at, call }) => at >= from && isTagged(call, "order"))
    const introducedOrder = session.isCounterexample ? undefined : firstOrder?.id
    this.#controller = controller
    this.#progress = new TourProgress(session, introducedOrder)
    this.#pacer = new Pacer(controller, this.#progress)
    // Nodes boot in the first microsecond, and shrinking may have removed every order.
    this.opensAt = firstOrder === undefined ? 1 : Math.max(1, firstOrder.at - sliceMicros)
  }

  // Time

  /** Remembers what is displayed. The controller calls it whenever the run or its time may have changed. */
  observe(): void {
    this.#progress.observe()
  }

  /** Whether the tour sets the speed. Otherwise the run plays like any other. */
  get isLeading(): boolean {
    const { phase } = this.#progress
    if (phase._tag === "free") return false
    // A user who lets a chance pass is led to the next one.
    if (phase._tag === "chance") return true
    return this.#pacer.concludedAt(phase) === undefined
  }

  /** Plays for `millis` of wall time. */
  play(millis: number): void {
    this.#pacer.play(millis)
  }

  /** Whether the last phase has ended, in which the counterexample is replayed with the fix. */
  get isFinished(): boolean {
    const { phase } = this.#progress
    return this.#controller.session.isCounterexample && phase._tag === "fix" && phase.conclusion !== undefined
  }

  // Keys

  /** Selects the target of an outage, or records that the search starts. The controller calls it before it handles a key. */
  beforeKey(key: string): void {
    const { phase } = this.#progress
    if (isOutageKey(key)) this.#selectTarget(phase)
    if (key === "s" && phase._tag === "fix") this.#hasSearched = true
  }

  /** The instruction names a region, so the fault must hit that, also if a node was selected on another page. */
  #selectTarget(phase: Phase): void {
    const { focus } = this.#controller
    const awaitsOutage = phase._tag === "chance" || phase._tag === "waiting"
    if (awaitsOutage && !focus.isZoomed) focus.select(targetRegion(this.#controller, phase))
  }

  /** Returns what a key does in the current phase, without doing it. */
  meaningOf(key: string): KeyMeaning {
    const { phase } = this.#progress
    const { pager, player, faultActions } = this.#controller
    if (phase._tag === "intro" && skipsIntro(key)) return action(() => this.#pacer.skipTo(this.#progress.introEndsAt))
    if (pager.shown !== "board") return usual
    if (key === "enter") return this.#meaningOfEnter(phase)
    if (key === "tab" && phase._tag === "loss") return action(() => this.#controller.showCard())
    if (key === "space" && phase._tag === "miss" && !player.isPlaying) return action(() => faultActions.healAll())
    return usual
  }

  #meaningOfEnter(phase: Phase): KeyMeaning {
    const controller = this.#controller
    if (phase._tag === "loss" && !this.#progress.hasFix) return action(() => controller.redesign(this.#progress.fix))
    // The usual binding shows the violation's card.
    if (controller.session.violations.length > 0) return usual
    // One Enter too many must not replace the conclusion with a notice.
    if (phase.conclusion !== undefined) return ignored
    const canSkip = phase._tag === "outage" || phase._tag === "counterexample" || phase._tag === "fix"
    if (canSkip) return action(() => this.#pacer.hurry())
    return action(() => controller.notify("No order is lost so far, so there is nothing to explain."))
  }

  // The search

  /** The design for a search. It is without the fix, which would leave nothing to find. */
  get searchedDesign(): Design {
    const { design } = this.#controller.session.run.input
    return this.#progress.hasFix ? { ...design, ...this.#progress.flaw } : design
  }

  /** The search must say that it lacks the fix, or its violation would seem to refute the fix. */
  get searchedDesignName(): string | undefined {
    return this.#progress.hasFix ? `without the fix (${spellDesign(this.#progress.flaw)})` : undefined
  }

  // The screen

  /** Replaces the labels of the tour's two designs, such as `ack=local`, by the words of the scenario's card. */
  labelled(labels: readonly DesignRunLabel[]): readonly DesignRunLabel[] {
    const names = this.#controller.session.designRuns.map(({ design }) => this.#progress.nameOf(design))
    return labels.map((each, nth) => ({ ...each, label: names[nth] ?? each.label }))
  }

  /** What the tour adds to the board and the key bar. `labels` name the designs that have run so far. */
  screen(labels: readonly DesignRunLabel[]): TourScreen {
    const { phase } = this.#progress
    const state = {
      controller: this.#controller,
      progress: this.#progress,
      phase,
      stepsShown: this.#pacer.stepsShownOf(phase),
      concludedAt: this.#pacer.concludedAt(phase),
      hasSearched: this.#hasSearched,
    }
    return tourScreen(state, labels)
  }
}
