/**
 * Plays one session: how fast its time passes, where it pauses by itself, and how long it waits for the steps and the views that the
 * narrator is still computing.
 */
import { type CaptionStop, endOfViews } from "../film/story.ts"
import { openingOf } from "../session/opening.ts"
import type { Session, ViolationInfo } from "../session/session.ts"
import type { Narrator } from "./narrator.ts"

/** How long time stands still for the steps or the views, in wall milliseconds. If they take longer, the run continues on its board. */
const maxWaitMillis = 400

/** The wall seconds in which a lesson gets to a violation, a view fills, and a quiet replay gets to the next action. */
const [watchSeconds, viewSeconds, idleSeconds] = [10, 25, 3]

export interface PlayerOptions {
  /** The only times at which the run pauses by itself. It then opens on its board, shows no card, and stays paused after a fault. */
  readonly stops?: readonly CaptionStop[]
  /** In a lesson, a card has no keys that give the fix away. */
  readonly isLesson?: boolean
  /** The wall clock in milliseconds, which limits the time that a frame spends on a card. */
  readonly now?: (() => number) | undefined
}

/** The screen on which the session plays. */
interface Stage {
  /** Whether the user has chosen the page with the scenario's views. */
  readonly showsViews: () => boolean
  readonly showCard: () => void
  /** The session has paused between two stops, as it does for an intercepted message. */
  readonly onInterrupt: () => void
}

export class Player {
  /** The time at which the session first paused, in microseconds. */
  readonly opensAt: number
  readonly #session: Session
  readonly #narrator: Narrator
  readonly #options: PlayerOptions
  readonly #stage: Stage
  /** The time from which a changed run is played again, in microseconds. */
  #playsFrom: number
  /** The latest run that has been compared with the script that its card describes. */
  #checkedRun: Session["run"] | undefined
  /** Whether the UI has paused by itself, so that a fault resumes the run. */
  #isWaiting: boolean
  /** The violation at which a replay will pause. */
  #violationAhead: ViolationInfo | undefined
  /** Since when the steps or the views are being computed, by `options.now`, and whether the script has played without its steps. */
  #preparingSince: number | undefined
  #isAheadOfSteps = false

  /** Runs the session to its initial pause. With `at`, runs to that time instead, past any violations. */
  constructor(session: Session, narrator: Narrator, stage: Stage, options: PlayerOptions, at?: number) {
    this.#session = session
    this.#narrator = narrator
    this.#stage = stage
    this.#options = options
    // Nodes boot in the first microsecond.
    const opens = at ?? Math.max(1, openingOf(session.scenario, session.originalFaults).at)
    while (session.head < opens && !session.run.ended && (session.playing || at !== undefined)) {
      session.playing = true
      session.pass(opens - session.head)
    }
    session.playing = false
    this.opensAt = this.#playsFrom = session.head
    this.#isWaiting = at === undefined
  }

  /** Whether the run has continued beyond the script, which is all that its views show. */
  get isPastScript(): boolean {
    const { isExtended, at, scriptEnd } = this.#session
    return isExtended && at > Math.max(scriptEnd, this.#narrator.stops(this.#playsFrom).at(-1)?.at ?? 0)
  }

  /** A lesson needs the views also on the board, because their run shows how far away the violation is. */
  get #needsViews(): boolean {
    return (this.#stage.showsViews() && !this.isPastScript) || (this.#options.isLesson === true && !this.#options.stops)
  }

  /** Whether the steps or the views are still being computed. */
  get isPreparing(): boolean {
    const narrator = this.#narrator
    return (narrator.isExplaining && narrator.isScripted) || (this.#needsViews && narrator.isDrawing)
  }

  /** Whether they have taken too long to wait for. */
  get isOverdue(): boolean {
    const now = this.#options.now?.() ?? 0
    return this.isPreparing && now - (this.#preparingSince ?? now) > maxWaitMillis
  }

  /** Whether time may advance. */
  get isReady(): boolean {
    return this.isOverdue || (!this.isPreparing && this.#followScript())
  }

  get hasWork(): boolean {
    return this.#session.mode !== "working" && (this.isPreparing || this.#narrator.isExplaining)
  }

  /** Computes a slice of the card or the views. Returns whether work remains. */
  work(): boolean {
    const [session, narrator, options] = [this.#session, this.#narrator, this.#options]
    if (this.hasWork) narrator.work(options.now, this.#needsViews)
    this.#preparingSince = this.isPreparing ? (this.#preparingSince ?? options.now?.()) : undefined
    if (this.#isAheadOfSteps && !narrator.isExplaining) {
      this.#isAheadOfSteps = false
      const [first] = narrator.stops(this.#playsFrom)
      // A script that has overtaken its first step returns to it, unless the user has paused.
      if (first !== undefined && session.at >= first.at && (session.playing || session.takeNewViolation())) {
        session.seek(first.at)
        this.#isWaiting = true
      }
    }
    return this.hasWork
  }

  /** Makes sure that a script is the run that its card describes. Returns false while that takes a rerun. */
  #followScript(): boolean {
    const [session, narrator] = [this.#session, this.#narrator]
    if (this.#checkedRun !== session.run && session.actions.length === 0 && narrator.isScripted)
      session.followScriptUntil(narrator.lastNeeded)
    this.#checkedRun = session.run
    return session.mode !== "working"
  }

  /** The stops of the run, in order. One without a card's stops ends with its script if that has a question or a view. */
  get stops(): readonly CaptionStop[] {
    const [session, narrator] = [this.#session, this.#narrator]
    const { scenario, actions, scriptEnd, violations } = session
    const stops = this.#options.stops ?? narrator.stops(this.#playsFrom)
    const isAnswered = actions.length === 0 ? scenario.needsFault !== true : this.#stage.showsViews()
    if (stops.length > 0 || !isAnswered || !session.isExtended || scenario.card === undefined) return stops
    const outcome = violations.some(({ at }) => at <= scriptEnd) ? "" : ", and no invariant is violated"
    return [{ at: scriptEnd, text: `The script has ended${outcome}.` }]
  }

  /** Whether the run has paused at a stop that opens no card. */
  get isAtStop(): boolean {
    const { playing, at } = this.#session
    return !playing && this.stops.some((stop) => stop.at === at && !stop.opensCard)
  }

  /** In a replay without traffic: the time between the user's actions around the displayed time, which is mostly thinking. */
  get #idleMicros(): number {
    const { at, head, mode, actions, hasTraffic } = this.#session
    if (mode !== "replay" || hasTraffic) return 0
    const times = actions.map((each) => each.at)
    return (times.find((each) => each > at) ?? head) - (times.findLast((each) => each <= at) ?? this.#playsFrom)
  }

  /** The virtual microseconds per wall second, without the user's factor on the speed. */
  get rate(): number {
    const { at, pace, scriptEnd } = this.#session
    const stops = this.stops
    const next = stops.find((stop) => stop.at > at)
    const from = stops.findLast((stop) => stop.at <= at)?.at ?? this.#playsFrom
    // Steps that are only moments apart do not need seconds.
    if (next?.seconds !== undefined) return Math.max(pace / 50, (next.at - from) / next.seconds)
    const toAction = this.#idleMicros / idleSeconds
    if (toAction > pace) return toAction
    const { views = [], decidedAt = scriptEnd } = (this.#needsViews && this.#narrator.views()) || {}
    const toViolation =
      this.#options.isLesson && decidedAt !== scriptEnd ? (decidedAt - this.opensAt) / watchSeconds : 0
    const toFill =
      this.#stage.showsViews() && at < endOfViews(views) ? (endOfViews(views) - this.opensAt) / viewSeconds : 0
    return Math.max(toViolation, toFill || pace, pace / 50)
  }

  /** Advances by `micros`, or to the next stop, violation or intercepted message. */
  play(micros: number): void {
    const session = this.#session
    const stop = this.stops.find(({ at }) => at > session.at)
    const until = Math.min(session.at + micros, stop?.at ?? Infinity, this.#violationAhead?.at ?? Infinity)
    this.#isWaiting = false
    this.#isAheadOfSteps = this.#narrator.isScripted && this.#narrator.isExplaining
    let seen: number
    // A violation interrupts the run. One that a card expects must not keep it from the other events up to the stop.
    const isExpected = this.#options.stops !== undefined || (stop !== undefined && this.#narrator.isScripted)
    do {
      seen = session.violations.length
      session.playing = true
      session.pass(until - session.at)
      if (isExpected) session.takeNewViolation()
    } while (isExpected && session.violations.length > seen)
    if (stop !== undefined && (session.at === stop.at || (session.run.ended && session.at === session.head))) {
      this.wait()
      if (stop.opensCard) this.#stage.showCard()
    } else if (!session.playing) this.#stage.onInterrupt()
  }

  /** Pauses at a new violation once it is on the screen, and returns it. */
  pauseAtViolation(): ViolationInfo | undefined {
    const [session, narrator] = [this.#session, this.#narrator]
    // Whether a violation is expected is known only with the card.
    if ((narrator.isScripted && narrator.isExplaining) || this.#options.stops) return undefined
    const news = session.takeNewViolation()
    if (news !== undefined && news.at > narrator.lastNeeded) this.#violationAhead = news
    const violation = this.#violationAhead
    if (violation === undefined || session.at < violation.at) return undefined
    this.wait()
    this.#violationAhead = undefined
    return violation
  }

  /** Pauses until the user's next action. */
  wait(): void {
    this.#session.playing = false
    this.#isWaiting = true
  }

  /** Goes to the previous or the next caption. Beyond the latest one, it simulates what takes 2 s to play, and returns true. */
  jump(direction: 1 | -1, speed: number): boolean {
    const session = this.#session
    const others = [...this.stops, ...session.violations].map(({ at }) => at)
    const times = session.snapshots.captionTimes.concat(others).sort((a, b) => a - b)
    const later = times.find((at) => at > session.at) ?? Infinity
    if (direction < 0) session.seek(Math.max(1, times.findLast((at) => at < session.at) ?? 0))
    else if (session.at < session.head) session.seek(later)
    else if (this.isReady) {
      const [from, count] = [session.at, session.snapshots.captionTimes.length]
      const until = this.#narrator.isScripted && later < Infinity ? later : from + 2 * speed * this.rate
      session.playing = true
      while (session.mode === "live" && session.at < until && session.snapshots.captionTimes.length === count)
        this.play(Math.ceil((until - from) / 50))
      session.playing = false
      return true
    }
    return false
  }

  /** Prepares for an action of the user, which resumes the run unless the user has paused it. */
  resumeForAction(): void {
    this.forgetViolation()
    this.#session.playing ||= this.#isWaiting && !this.#options.stops
    this.#isWaiting = false
  }

  /** The run is about to change, so a replay may no longer reach its violation. */
  forgetViolation(): void {
    this.#violationAhead = undefined
  }

  /** Plays the run from its opening, or from shortly before the user's first fault if that is much later. */
  replay(): void {
    const session = this.#session
    const first = session.actions[0]?.at ?? this.opensAt
    this.#playsFrom = session.actions.length > 0 ? Math.max(1, first - Math.round(2 * session.pace)) : first
    session.seek(this.#playsFrom)
    session.playing = true
  }
}
