/**
 * Plays one session: how fast its time passes, where it pauses by itself, and how long it waits for the steps and the views that the
 * narrator is still computing. Only the player starts and pauses playback.
 */
import type { Design } from "#simulator/kit"
import { type CaptionStop, endOfViews } from "../film/story.ts"
import { openingOf } from "../session/opening.ts"
import type { Session, ViolationInfo } from "../session/session.ts"
import type { Narrator } from "./narrator.ts"
import { pausesAt } from "./pause-rule.ts"
import { hasDesign, isAtEnd } from "./session-state.ts"

/** How long time stands still for the steps or the views, in wall milliseconds. If they take longer, the run continues on its board. */
const maxWaitMillis = 400

/** The wall seconds in which a view fills, and a quiet replay gets to the next action. */
const [viewSeconds, idleSeconds] = [25, 3]

/** Playback is at most this many times slower than the scenario's pace. Steps that are only moments apart do not need seconds. */
const maxSlowdown = 50

/** A jump beyond the latest caption covers this many wall seconds of playback, and checks this many times for a new caption. */
const jumpAhead = { seconds: 2, checks: 50 }

/** A replay starts this many wall seconds before the user's first action. */
const leadSeconds = 2

/** A run that opens at a requested time shows a violation that is at most this many microseconds old. */
const recentMicros = 2000

/**
 * Whether time runs, or why it does not.
 *
 * - `paused`: The user has paused the run, and it stays paused after an action.
 * - `waiting`: The player has paused it at the opening, a stop or a violation. The next action resumes it, also after a rewind.
 * - `intercepted`: A message waits for the user's decision.
 * - `unexplained`: A script has reached a violation before its card is ready. Only the card shows whether that violation is expected.
 */
type Playback = "playing" | "paused" | "waiting" | "intercepted" | "unexplained"

export interface PlayerOptions {
  /** The only times at which the run pauses by itself. It then opens on its board, shows no card, and stays paused after a fault. */
  readonly stops?: readonly CaptionStop[]
  /** The wall clock in milliseconds, which limits the time that a frame spends on a card. */
  readonly now?: (() => number) | undefined
}

/** The screen on which the session plays. */
interface Stage {
  /** Whether the user has chosen the page with the scenario's views. */
  readonly showsViews: () => boolean
  readonly showCard: () => void
  readonly showViolation: (violation: ViolationInfo) => void
  readonly offerDelivery: () => void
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
  #playback: Playback
  /** The names of the violations that no longer pause the run. */
  #skippedViolations = new Set<string>()

  /** Runs the session to its initial pause. With `at`, runs to that time instead, past any violations. */
  constructor(session: Session, narrator: Narrator, stage: Stage, options: PlayerOptions, at?: number) {
    this.#session = session
    this.#narrator = narrator
    this.#stage = stage
    this.#options = options
    if (at === undefined) this.#runToOpening()
    else this.#runTo(at)
    this.opensAt = session.head
    this.#playsFrom = session.head
    this.#playback = at === undefined ? "waiting" : "paused"
  }

  #runToOpening(): void {
    const session = this.#session
    // Nodes boot in the first microsecond.
    const opening = Math.max(1, openingOf(session.scenario, session.originalFaults).at)
    while (session.head < opening && !session.run.ended && this.#nextViolation === undefined)
      session.pass(opening - session.head)
  }

  #runTo(time: number): void {
    const session = this.#session
    while (session.head < time && !session.run.ended) session.pass(time - session.head)
    this.#skipViolationsUntil(time - recentMicros - 1)
  }

  get isPlaying(): boolean {
    return this.#playback === "playing"
  }

  get mode(): "live" | "paused" | "past" | "replay" | "working" {
    const { isRerunning, isInPast, run } = this.#session
    if (isRerunning) return "working"
    if (isInPast) return this.isPlaying ? "replay" : "past"
    return this.isPlaying && !run.ended ? "live" : "paused"
  }

  /** Whether the run has continued beyond the script, which is all that its views show. */
  get isPastScript(): boolean {
    const { isExtended, at, scriptEnd } = this.#session
    return isExtended && at > Math.max(scriptEnd, this.#narrator.stops(this.#playsFrom).at(-1)?.at ?? 0)
  }

  get #needsViews(): boolean {
    return this.#stage.showsViews() && !this.isPastScript
  }

  /** Whether the steps or the views are still being computed. */
  get isPreparing(): boolean {
    const narrator = this.#narrator
    return (narrator.isExplaining && narrator.isScripted) || (this.#needsViews && narrator.isDrawing)
  }

  /** Whether they have taken too long to wait for. */
  get isOverdue(): boolean {
    const now = this.#options.now?.()
    if (now === undefined || !this.isPreparing) return false
    const startedAt = this.#narrator.nextWork(this.#needsViews)?.startedAt
    return startedAt !== undefined && now - startedAt > maxWaitMillis
  }

  /** Returns whether time may advance. It starts a rerun if the script needs one to match its card. */
  prepare(): boolean {
    return this.isOverdue || (!this.isPreparing && this.#followScript())
  }

  get hasWork(): boolean {
    return !this.#session.isRerunning && (this.isPreparing || this.#narrator.isExplaining)
  }

  /** Computes a slice of the card or the views. Returns whether work remains. */
  work(): boolean {
    const narrator = this.#narrator
    const lackedSteps = narrator.isScripted && narrator.isExplaining
    if (this.hasWork) narrator.nextWork(this.#needsViews)?.work(this.#options.now)
    if (this.#playback === "unexplained" && !narrator.isExplaining) this.resume()
    if (lackedSteps && this.isPlaying) this.#returnToMissedStep()
    return this.hasWork
  }

  /** A script that has played on while its card was computed may have overtaken its first step. */
  #returnToMissedStep(): void {
    const [first] = this.#narrator.stops(this.#playsFrom)
    if (first === undefined || this.#session.at < first.at) return
    this.#session.seek(first.at)
    this.wait()
  }

  /** Makes sure that a script is the run that its card describes. Returns false while that takes a rerun. */
  #followScript(): boolean {
    const session = this.#session
    const narrator = this.#narrator
    if (this.#checkedRun !== session.run && session.actions.length === 0 && narrator.isScripted)
      session.followScriptUntil(narrator.lastNeeded)
    this.#checkedRun = session.run
    return !session.isRerunning
  }

  /** The times at which the run pauses by itself, in order. */
  get stops(): readonly CaptionStop[] {
    const stops = this.#options.stops ?? this.#narrator.stops(this.#playsFrom)
    return stops.length === 0 && this.#pausesAtScriptEnd ? [this.#scriptEndStop] : stops
  }

  /** A run that outlasts its script pauses at the script's end, if that answers its question or completes its view. */
  get #pausesAtScriptEnd(): boolean {
    const { scenario, actions, isExtended } = this.#session
    if (!isExtended || scenario.card === undefined) return false
    return actions.length === 0 ? scenario.needsFault !== true : this.#stage.showsViews()
  }

  get #scriptEndStop(): CaptionStop {
    const { scriptEnd, violations } = this.#session
    const outcome = violations.some(({ at }) => at <= scriptEnd) ? "" : ", and no invariant is violated"
    return { at: scriptEnd, text: `The script has ended${outcome}.` }
  }

  /** Whether the run has paused at a stop that opens no card. */
  get isAtStop(): boolean {
    return !this.isPlaying && this.stops.some(({ at, opensCard }) => at === this.#session.at && !opensCard)
  }

  /** In a replay without traffic: the time between the user's actions around the displayed time, which is mostly thinking. */
  get #idleMicros(): number {
    const { at, head, actions, hasTraffic } = this.#session
    if (this.mode !== "replay" || hasTraffic) return 0
    const times = actions.map((each) => each.at)
    const previous = times.findLast((each) => each <= at) ?? this.#playsFrom
    const next = times.find((each) => each > at) ?? head
    return next - previous
  }

  /** The virtual microseconds per wall second, without the user's factor on the speed. */
  get rate(): number {
    const { pace } = this.#session
    const wanted = this.#rateToNextStop ?? this.#rateWhileIdle ?? this.#rateOfViews ?? pace
    return Math.max(wanted, pace / maxSlowdown)
  }

  /** A stop may state how many wall seconds the way to it takes. */
  get #rateToNextStop(): number | undefined {
    const { stops } = this
    const { at } = this.#session
    const next = stops.find((stop) => stop.at > at)
    if (next?.seconds === undefined) return undefined
    const from = stops.findLast((stop) => stop.at <= at)?.at ?? this.#playsFrom
    return (next.at - from) / next.seconds
  }

  get #rateWhileIdle(): number | undefined {
    const rate = this.#idleMicros / idleSeconds
    return rate > this.#session.pace ? rate : undefined
  }

  get #rateOfViews(): number | undefined {
    const known = this.#needsViews ? this.#narrator.views() : undefined
    if (known === undefined) return undefined
    const end = endOfViews(known.views)
    const isFilling = this.#session.at < end && end !== this.opensAt
    return isFilling ? (end - this.opensAt) / viewSeconds : undefined
  }

  /** Advances by `micros`, or to the next stop, violation or intercepted message. Returns whether time still runs. */
  play(micros: number): boolean {
    const session = this.#session
    const stop = this.stops.find(({ at }) => at > session.at)
    const until = Math.min(session.at + micros, stop?.at ?? Infinity, this.#nextViolation?.at ?? Infinity)
    const expectsViolations = this.#options.stops !== undefined || (stop !== undefined && this.#narrator.isScripted)
    if (expectsViolations) this.#passThroughViolations(until)
    else session.pass(until - session.at)
    if (stop !== undefined && (session.at === stop.at || isAtEnd(session))) {
      this.wait()
      if (stop.opensCard) this.#stage.showCard()
    }
    this.notice()
    if (this.#playback === "intercepted") this.#stage.offerDelivery()
    return this.mode === "live" || this.mode === "replay"
  }

  /** Each violation interrupts `pass`. One that a card expects must not keep the run from the other events up to `until`. */
  #passThroughViolations(until: number): void {
    const session = this.#session
    let countBefore: number
    do {
      countBefore = session.violations.length
      session.pass(until - session.at)
      for (const { name } of session.violations.slice(countBefore)) this.#skippedViolations.add(name)
    } while (session.violations.length > countBefore)
  }

  /** The next violation that pauses the run. In a replay, it may be ahead of the displayed time. */
  get #nextViolation(): ViolationInfo | undefined {
    const session = this.#session
    if (this.#options.stops) return undefined
    return session.violations.find((each) => !this.#skippedViolations.has(each.name) && pausesAt(session, each))
  }

  /** Lets only the violations after a time in microseconds pause the run. */
  #skipViolationsUntil(time: number): void {
    this.#skippedViolations = new Set(this.#session.violations.flatMap(({ name, at }) => (at <= time ? name : [])))
  }

  /** Pauses at a message that has been intercepted, or at a violation that has come on the screen. */
  notice(): void {
    const session = this.#session
    const narrator = this.#narrator
    if (session.isRerunning) return
    if (session.takeHeld() && this.isPlaying) this.#playback = "intercepted"
    const violation = this.#nextViolation
    if (violation === undefined) return
    const isReached = violation.at <= session.at
    if (narrator.isScripted && narrator.isExplaining) {
      if (isReached && this.isPlaying) this.#playback = "unexplained"
      return
    }
    const isCoveredByCard = violation.at <= narrator.lastNeeded
    if (isCoveredByCard) this.#skipViolationsUntil(Infinity)
    else if (isReached) this.#pauseAt(violation)
  }

  #pauseAt(violation: ViolationInfo): void {
    this.#skipViolationsUntil(Infinity)
    this.wait()
    this.#stage.showViolation(violation)
  }

  resume(): void {
    this.#playback = "playing"
  }

  /** Pauses for the user. A run that waits for the user continues to do so. */
  pause(): void {
    if (this.isPlaying || this.#playback === "unexplained") this.#playback = "paused"
  }

  /** Pauses until the user's next action. */
  wait(): void {
    this.#playback = "waiting"
  }

  /** Pauses at a time in microseconds. */
  seek(at: number): void {
    this.pause()
    this.#session.seek(at)
  }

  /** Pauses a number of trace entries earlier or later. */
  step(entries: number): void {
    this.pause()
    this.#session.step(entries)
  }

  /** Goes to the previous or the next caption. Beyond the latest one, it simulates what takes 2 s to play. */
  jump(direction: 1 | -1, speed: number): void {
    const session = this.#session
    const others = [...this.stops, ...session.violations].map(({ at }) => at)
    const times = session.snapshots.captionTimes.concat(others).sort((a, b) => a - b)
    const later = times.find((at) => at > session.at) ?? Infinity
    if (direction < 0) this.seek(Math.max(1, times.findLast((at) => at < session.at) ?? 0))
    else if (session.at < session.head) this.seek(later)
    else if (this.prepare()) {
      const hasNextStep = this.#narrator.isScripted && later < Infinity
      this.#simulateToCaption(hasNextStep ? later : session.at + jumpAhead.seconds * speed * this.rate)
    }
  }

  /** Simulates until the board has a new caption, but not beyond `limit`, and pauses there. */
  #simulateToCaption(limit: number): void {
    const session = this.#session
    const captionsBefore = session.snapshots.captionTimes.length
    const stride = Math.ceil((limit - session.at) / jumpAhead.checks)
    this.resume()
    let isRunning = this.mode === "live"
    while (isRunning && session.at < limit && session.snapshots.captionTimes.length === captionsBefore)
      isRunning = this.play(stride)
    this.pause()
  }

  /** Applies an action of the user, which resumes a run that waits. An action in the past discards the later violations. */
  act(action: (session: Session) => void): void {
    this.#skipViolationsUntil(this.#session.at)
    if ((this.#playback === "waiting" || this.#playback === "unexplained") && !this.#options.stops) this.resume()
    action(this.#session)
    this.notice()
  }

  /** Plays the same faults again, with other design values or parameters. */
  redesign(change: Design): void {
    const session = this.#session
    // The user has seen the violations of the current design, so only those of another one pause the replay.
    if (hasDesign(session, change)) this.#replay({ skipsViolationsUntil: Infinity })
    else session.redesign(change, () => this.#replay({ skipsViolationsUntil: -Infinity }))
  }

  /** Plays the run from its opening, or from shortly before the user's first fault if that is much later. */
  #replay({ skipsViolationsUntil }: { readonly skipsViolationsUntil: number }): void {
    const session = this.#session
    const [firstAction] = session.actions
    const lead = Math.round(leadSeconds * session.pace)
    this.#playsFrom = firstAction === undefined ? this.opensAt : Math.max(1, firstAction.at - lead)
    this.#skipViolationsUntil(skipsViolationsUntil)
    // A message that was intercepted during the rerun must not pause the replay.
    session.takeHeld()
    session.seek(this.#playsFrom)
    this.resume()
  }

  /** Stops all faults, runs to the end, and pauses at the first violation that this has added. */
  runToEnd(): void {
    const session = this.#session
    const before = session.violations
    session.runToEnd(() => {
      const added = session.violations.find(({ name }) => !before.some((each) => each.name === name))
      this.pause()
      if (added === undefined || this.#options.stops) this.#skipViolationsUntil(Infinity)
      else this.#pauseAt(added)
    })
  }
}
