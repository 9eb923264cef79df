/**
 * Decides whether a violation pauses the run. It does if all of these hold:
 *
 * 1. The policy is `narrated`.
 * 2. It matters in this scenario, which `pausesAt` decides.
 * 3. It has not been dismissed, as it is once the user has seen it. So going back in time does not repeat a pause.
 * 4. The card of a script does not cover it. Such a card has its own stops.
 * 5. Playback has reached it. In a replay, the session also knows violations that are ahead of the displayed time.
 */
import type { CaptionStop } from "../../page-run/card-playback.ts"
import type { Session, ViolationInfo } from "../../session/session.ts"
import type { Narrator } from "./narrator.ts"
import { pausesAt } from "./pause-rule.ts"

/** Who decides where a run pauses by itself. */
export type PausePolicy =
  /** It pauses at the narrator's stops and at violations, and the user's next action resumes it. */
  | { readonly _tag: "narrated" }
  /** A lesson or the tour supplies the stops. No violation pauses the run, and the player does not resume it after an action. */
  | { readonly _tag: "directed"; readonly stops: readonly CaptionStop[] }

type Decision =
  | { readonly _tag: "continue" }
  /** A script has reached a violation, and the card that may cover it is still being computed. */
  | { readonly _tag: "awaitCard" }
  | { readonly _tag: "coveredByCard" }
  | { readonly _tag: "pause"; readonly violation: ViolationInfo }

export class ViolationPauses {
  readonly #session: Session
  readonly #narrator: Narrator
  readonly #policy: PausePolicy
  /** The names of the invariants whose violations are dismissed. A run has at most one violation of each. */
  readonly #dismissed = new Set<string>()

  constructor(session: Session, narrator: Narrator, policy: PausePolicy) {
    this.#session = session
    this.#narrator = narrator
    this.#policy = policy
  }

  /** The first violation that meets conditions 1 to 3. Playback must not pass it without a decision. */
  get candidate(): ViolationInfo | undefined {
    const session = this.#session
    if (this.#policy._tag === "directed") return undefined
    return session.violations.find((each) => !this.#dismissed.has(each.name) && pausesAt(session, each))
  }

  /** Returns what the player must do at the displayed time. It changes nothing. */
  decide(): Decision {
    const violation = this.candidate
    if (violation === undefined) return { _tag: "continue" }
    const isReached = violation.at <= this.#session.at
    if (this.#narrator.lacksSteps) return isReached ? { _tag: "awaitCard" } : { _tag: "continue" }
    if (violation.at <= this.#narrator.lastNeeded) return { _tag: "coveredByCard" }
    return isReached ? { _tag: "pause", violation } : { _tag: "continue" }
  }

  dismiss(violations: readonly ViolationInfo[]): void {
    for (const { name } of violations) this.#dismissed.add(name)
  }

  /** Dismisses the violations up to and including a time in microseconds. */
  dismissUntil(time: number): void {
    this.dismiss(this.#session.violations.filter(({ at }) => at <= time))
  }

  /** Lets only violations that have not been simulated yet pause the run. */
  dismissKnown(): void {
    // A rerun may have removed a dismissed violation. If that occurs again, it is a new one.
    this.reset()
    this.dismiss(this.#session.violations)
  }

  /** Undoes all dismissals. */
  reset(): void {
    this.#dismissed.clear()
  }
}
