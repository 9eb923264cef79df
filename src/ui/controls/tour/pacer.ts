/** Plays the first minute at the pace of a reader: it rests at each step of a phase, and pauses at the phase's conclusion. */
import type { Milestone } from "#simulator/kit"
import type { Session } from "../../session/session.ts"
import type { Commands } from "../commands.ts"
import type { Phase } from "./phase.ts"
import type { TourProgress } from "./progress.ts"

/** The run advances in slices of this length, so that its pauses do not depend on the frame rate. */
export const sliceMicros = 5000
/** Speeds, in virtual microseconds per wall second. */
const speeds = { intro: 250_000, outage: 900_000, hurry: 5_000_000 }
/** The wall milliseconds for which playback rests at a sentence. */
const reading = { base: 500, perCharacter: 25 }
/** The opening sentence gets longer, because the whole board is new too. */
const openingMillis = 3000

/** A step that has been the caption. A rerun has a new `run`, so it shows its steps again. */
interface ShownStep {
  readonly run: Session["run"]
  readonly orderId: string | undefined
  readonly step: Milestone
}

/** A pause at the conclusion of a phase. `at` is in microseconds. */
interface Pause {
  readonly run: Session["run"]
  readonly phase: Phase
  readonly at: number
}

const isSamePhase = (a: Phase, b: Phase): boolean => {
  // A miss may have no order, so only its outage distinguishes it from the previous one.
  if (a._tag === "miss" && b._tag === "miss" && a.risk.faultEntry !== b.risk.faultEntry) return false
  return a._tag === b._tag && a.journey?.id === b.journey?.id
}

export class Pacer {
  readonly #controller: Commands
  readonly #progress: TourProgress
  #lastShown: ShownStep | undefined
  #lastPause: Pause | undefined
  /** The wall time that is left for reading the current step. */
  #restMillis: number
  /** The virtual time by which playback may still advance. */
  #budgetMicros = 0
  #isHurried = false

  constructor(controller: Commands, progress: TourProgress) {
    this.#controller = controller
    this.#progress = progress
    this.#restMillis = progress.introducedOrder === undefined ? 0 : openingMillis
  }

  /** How many steps of a phase have been the caption. */
  stepsShownOf({ journey, steps }: Phase): number {
    const shown = this.#lastShown
    if (shown?.run !== this.#controller.session.run || shown.orderId !== journey?.id) return 0
    const index = steps.findIndex(({ at, sentence }) => at === shown.step.at && sentence === shown.step.sentence)
    if (index >= 0) return index + 1
    // The step belongs to another phase of this order, or the user has gone back in time.
    return steps.findLastIndex(({ at }) => at <= shown.step.at) + 1
  }

  /** The time at which the run has paused at the conclusion of a phase, if it has. */
  concludedAt(phase: Phase): number | undefined {
    const pause = this.#lastPause
    if (phase.conclusion === undefined || pause?.run !== this.#controller.session.run) return undefined
    return isSamePhase(pause.phase, phase) ? pause.at : undefined
  }

  /** Plays to the next conclusion quickly, and without rests. */
  hurry(): void {
    this.#isHurried = true
    this.#controller.player.resume()
  }

  /** Jumps ahead to a time in microseconds, and continues from there. */
  skipTo(time: number): void {
    const { session, player } = this.#controller
    while (session.at < time && !session.run.ended) session.pass(time - session.at)
    this.#restMillis = 0
    player.resume()
    this.play(0)
  }

  /** Plays for `millis` of wall time. */
  play(millis: number): void {
    const { session, player } = this.#controller
    this.#restMillis -= millis
    if (this.#restMillis > 0 && !this.#isHurried) return

    // At most one slice carries over, or the run would leap after a rest.
    const carried = Math.min(this.#budgetMicros, sliceMicros)
    this.#budgetMicros = carried + (this.#speedIn(this.#progress.phase) * millis) / 1000
    let isRunning = true
    let next = this.#narrate()
    while (next === "continue" && isRunning && this.#budgetMicros >= sliceMicros) {
      this.#budgetMicros -= sliceMicros
      isRunning = player.play(sliceMicros - (session.at % sliceMicros))
      next = this.#narrate()
    }
  }

  /** Shows what is new at the displayed time: the next step, or else the conclusion. */
  #narrate(): "continue" | "stop" {
    const phase = this.#progress.observe()
    for (const step of phase.steps.slice(this.stepsShownOf(phase))) {
      this.#lastShown = { run: this.#controller.session.run, orderId: phase.journey?.id, step }
      if (this.#isHurried) continue
      this.#restMillis = reading.base + reading.perCharacter * (step.sentence?.length ?? 0)
      return "stop"
    }
    if (phase._tag !== "intro") this.#progress.endIntro()
    if (phase.conclusion === undefined || this.concludedAt(phase) !== undefined) return "continue"
    this.#conclude(phase)
    return "stop"
  }

  #conclude(phase: Phase): void {
    const { session, player, focus } = this.#controller
    this.#lastPause = { run: session.run, phase, at: session.at }
    this.#isHurried = false
    player.wait()
    if (phase._tag === "chance" && !focus.isZoomed) focus.select(phase.region)
  }

  #speedIn({ _tag, journey }: Phase): number {
    if (this.#isHurried) return speeds.hurry
    // A replay hurries to the order that it is about.
    if (_tag === "fix" && journey === undefined) return speeds.hurry
    if (_tag === "intro" && !journey?.isOver) return speeds.intro
    if (_tag === "waiting" || _tag === "chance") return this.#controller.session.pace
    return speeds.outage
  }
}
