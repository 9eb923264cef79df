/**
 * Knows what explains the run on the screen. A card compares two runs, a problem and its fix, in numbered steps and in diagrams (views).
 * Playback stops at each step of a script's card, and at the result of a fix. All of that applies only as long as the run is one of the
 * two that the card describes.
 */

import {
  cardInSteps,
  delayForDesign,
  type KnownViews,
  scriptCardInSteps,
  viewsInSteps,
  withChange,
} from "#search/report"
import { type Design, parseDesign } from "#simulator/kit"
import type { Card, Input } from "#simulator/run"
import { deepEqual, derived } from "#simulator/util"
import { type CaptionStop, cardPlaybackOf, lastStepOf, toMicros } from "../../page-run/card-playback.ts"
import { type Action, postponeAction } from "../../session/actions.ts"
import { settingsOf } from "../../session/design-runs.ts"
import type { Session } from "../../session/session.ts"
import { SlicedComputation } from "./background-work.ts"

/** A card, and the run that it describes. */
interface Explanation {
  readonly card: SlicedComputation<Card | undefined>
  readonly input: Input
  readonly actions: readonly Action[]
  /** The `delay` of the session in that run. */
  readonly delay: number
}

/** The card that describes the run on the screen, and the side of it that does. */
interface Match {
  readonly explanation: Explanation
  readonly side: "problem" | "fix"
}

export class Narrator {
  readonly #session: Session
  /** The card of the script, if the session plays it. */
  readonly #script: Explanation | undefined
  /** The card of the latest violation that the script's card does not explain. */
  #violation: Explanation | undefined
  /** The views that `views` has last returned. */
  #cachedViews: KnownViews | undefined

  /** `playsSteps` is false if the script's card would give away the answer to a lesson, or the user has asked for a time. */
  constructor(session: Session, playsSteps: boolean) {
    const { scenario, hasScriptedFaults, run } = session
    this.#session = session
    if (playsSteps && hasScriptedFaults && scenario.card !== undefined && scenario.needsFault !== true) {
      const { seed } = run.input
      this.#script = {
        card: new SlicedComputation(scriptCardInSteps(scenario, seed)),
        input: scenario.script(seed),
        actions: session.actions,
        delay: 0,
      }
    }
  }

  /** Starts to compute the card of a violation in the current run. */
  explain(invariant: string): void {
    const { run, actions, delay } = this.#session
    const card = new SlicedComputation(cardInSteps(run.result(), { invariant, scriptCard: this.#script?.card.result }))
    this.#violation = { card, input: run.input, actions, delay }
  }

  /** The result of `#match`, which is cached until one of the listed values changes. */
  readonly #current = derived(
    () => {
      const { run, actions } = this.#session
      return [run, actions, this.#violation, this.#violation?.card.isWorking, this.#script?.card.isWorking]
    },
    () => this.#match(),
  )

  #match(): Match | undefined {
    for (const explanation of [this.#violation, this.#script]) {
      if (explanation === undefined) continue
      const side = this.#sideIn(explanation)
      if (side !== undefined) return { explanation, side }
    }
    return undefined
  }

  /** Which side of a card the current run is, if any. */
  #sideIn(explanation: Explanation): Match["side"] | undefined {
    const { scenario, design } = this.#session
    const delay = this.#delaySince(explanation)
    if (delay === undefined) return undefined
    if (delay === 0 && deepEqual(settingsOf(scenario, explanation.input), design)) return "problem"
    // Until the card is ready, any other design may turn out to be its fix.
    if (explanation.card.isWorking) return "fix"
    return this.#delayOfFix(explanation, design) === delay ? "fix" : undefined
  }

  /** How far the session has been postponed since the run of a card, in microseconds. It is undefined if the user's actions differ. */
  #delaySince({ actions, delay }: Explanation): number | undefined {
    const since = this.#session.delay - delay
    const expected = actions.map((action) => postponeAction(action, since))
    return deepEqual(expected, this.#session.actions) ? since : undefined
  }

  /** How far a card has postponed its input for its fix, in microseconds. It is undefined unless that fix has these settings. */
  #delayOfFix({ card, input }: Explanation, settings: Design): number | undefined {
    const { scenario } = this.#session
    const { setting, delay = 0 } = card.result?.fix ?? {}
    if (!setting) return undefined
    const fixed = withChange(scenario, input, parseDesign(setting))
    return deepEqual(settingsOf(scenario, fixed), settings) ? toMicros(delay) : undefined
  }

  /** How far the session must be postponed for a change, in microseconds: as far as the card's fix is, or else as far as `replay` would. */
  delayFor(change: Design): number {
    const { scenario, design, run, open, delay, counterexampleTo } = this.#session
    const explanation = this.#violation
    const isExplained = explanation !== undefined && this.#delaySince(explanation) === 0
    const ofFix = isExplained ? this.#delayOfFix(explanation, { ...design, ...change }) : undefined
    if (ofFix !== undefined || open || delay > 0 || counterexampleTo === undefined) return ofFix ?? 0
    return delayForDesign(scenario, run.input, withChange(scenario, run.input, change), counterexampleTo)
  }

  /** The card of the current run. It is undefined if there is none, or while `isExplaining`. */
  get card(): Card | undefined {
    return this.#current()?.explanation.card.result
  }

  get isExplaining(): boolean {
    return this.#current()?.explanation.card.isWorking === true
  }

  /** What the right side of the card changes, if anything. */
  get change(): Design | undefined {
    const setting = this.card?.fix?.setting
    return setting ? parseDesign(setting) : undefined
  }

  /** Whether the run is the card's script or its fix, so that violations up to its last stop are expected. */
  get isScripted(): boolean {
    const match = this.#current()
    const hasCard = this.isExplaining || this.card !== undefined
    if (match === undefined || !hasCard) return false
    return match.side === "fix" || match.explanation === this.#script
  }

  /** Whether the run is scripted, but the card with its steps is still being computed. */
  get lacksSteps(): boolean {
    return this.isScripted && this.isExplaining
  }

  /** The time until which the session must equal the run of its card, in microseconds. It is 0 unless the run is scripted. */
  get lastNeeded(): number {
    const { card } = this
    if (card === undefined || !this.isScripted) return 0
    return Math.max(lastStepOf(card), card.problem.tone === "bad" ? toMicros(card.decidedAt) : 0)
  }

  /** The stops of the card after the time `from`, in order. */
  stops(from: number): readonly CaptionStop[] {
    const { card } = this
    if (card === undefined || !this.isScripted) return []
    const { stops, written, fix } = cardPlaybackOf(card, from, this.#session.scriptEnd)
    if (this.#current()?.side !== "fix" || fix === undefined) return stops
    // A recorded run plays on to its verdict, unless the scenario has written something to say on the way.
    return this.#session.open || written !== undefined ? [fix.stop] : []
  }

  /** The headless run that gives the views of a run without a written card. It starts when they are first needed. */
  readonly #headlessViews = derived(
    () => [this.#session.run, this.#session.actions],
    () => {
      const known = new SlicedComputation(viewsInSteps(this.#session.scenario, this.#session.plannedInput))
      // Most inputs that have no views are rejected by the first step.
      known.step()
      return known
    },
  )

  /** The computation that the views are waiting for, if any. */
  get #pendingViews(): SlicedComputation<unknown> | undefined {
    const hasScriptViews = this.isScripted && this.#current()?.explanation === this.#script
    const computation = hasScriptViews ? this.#script?.card : this.#headlessViews()
    return computation?.isWorking === true ? computation : undefined
  }

  get isDrawing(): boolean {
    return this.#pendingViews !== undefined
  }

  /** The scenario's views of the whole run. While new ones are computed, it returns those of its previous call. */
  views(): KnownViews | undefined {
    if (!this.isDrawing) this.#cachedViews = this.#scriptViews ?? this.#headlessViews().result
    return this.#cachedViews
  }

  /** The views on the script's card, if that describes the run. */
  get #scriptViews(): KnownViews | undefined {
    const { card } = this
    const match = this.#current()
    if (card === undefined || match === undefined || match.explanation !== this.#script) return undefined
    const views = card[match.side]?.views
    return views && { views, decidedAt: lastStepOf(card) }
  }

  /** The computation to continue: the card, or else the views if they are needed. */
  nextWork(needsViews: boolean): SlicedComputation<unknown> | undefined {
    if (this.isExplaining) return this.#current()?.explanation.card
    return needsViews ? this.#pendingViews : undefined
  }
}
