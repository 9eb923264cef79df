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

/** How long time stands still for the steps or the views, in wall milliseconds. If they take longer, the run continues on its board. */
const maxWaitMillis = 400

/** The wall seconds in which a view fills, and a quiet replay gets to the next action. */
const [viewSeconds, idleSeconds] = [25, 3]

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
  #known = new Set<string>()

  /** Runs the session to its initial pause. With `at`, runs to that time instead, past any violations. */
  constructor(session: Session, narrator: Narrator, stage: Stage, options: PlayerOptions, at?: number) {
    this.#session = session
    this.#narrator = narrator
    this.#stage = stage
    this.#options = options
    // Nodes boot in the first microsecond.
    const opens = at ?? Math.max(1, openingOf(session.scenario, session.originalFaults).at)
    while (session.head < opens && !session.run.ended && (at !== undefined || this.#nextViolation === undefined))
      session.pass(opens - session.head)
    if (at !== undefined) this.#skipViolationsUntil(at - recentMicros - 1)
    this.opensAt = this.#playsFrom = session.head
    this.#playback = at === undefined ? "waiting" : "paused"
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
    const now = this.#options.now?.() ?? 0
    return this.isPreparing && now - (this.#narrator.nextWork(this.#needsViews)?.startedAt ?? now) > maxWaitMillis
  }

  /** Whether time may advance. */
  get isReady(): boolean {
    return this.isOverdue || (!this.isPreparing && this.#followScript())
  }

  get hasWork(): boolean {
    return !this.#session.isRerunning && (this.isPreparing || this.#narrator.isExplaining)
  }

  /** Computes a slice of the card or the views. Returns whether work remains. */
  work(): boolean {
    const [session, narrator] = [this.#session, this.#narrator]
    const lackedSteps = narrator.isScripted && narrator.isExplaining
    if (this.hasWork) narrator.nextWork(this.#needsViews)?.work(this.#options.now)
    if (this.#playback === "unexplained" && !narrator.isExplaining) this.resume()
    const [first] = lackedSteps && this.isPlaying ? narrator.stops(this.#playsFrom) : []
    // A script that has overtaken its first step returns to it, unless the user has paused.
    if (first !== undefined && session.at >= first.at) {
      session.seek(first.at)
      this.wait()
    }
    return this.hasWork
  }

  /** Makes sure that a script is the run that its card describes. Returns false while that takes a rerun. */
  #followScript(): boolean {
    const [session, narrator] = [this.#session, this.#narrator]
    if (this.#checkedRun !== session.run && session.actions.length === 0 && narrator.isScripted)
      session.followScriptUntil(narrator.lastNeeded)
    this.#checkedRun = session.run
    return !session.isRerunning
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
    return !this.isPlaying && this.stops.some(({ at, opensCard }) => at === this.#session.at && !opensCard)
  }

  /** In a replay without traffic: the time between the user's actions around the displayed time, which is mostly thinking. */
  get #idleMicros(): number {
    const { at, head, actions, hasTraffic } = this.#session
    if (this.mode !== "replay" || hasTraffic) return 0
    const times = actions.map((each) => each.at)
    return (times.find((each) => each > at) ?? head) - (times.findLast((each) => each <= at) ?? this.#playsFrom)
  }

  /** The virtual microseconds per wall second, without the user's factor on the speed. */
  get rate(): number {
    const { at, pace } = this.#session
    const stops = this.stops
    const next = stops.find((stop) => stop.at > at)
    const from = stops.findLast((stop) => stop.at <= at)?.at ?? this.#playsFrom
    // Steps that are only moments apart do not need seconds.
    if (next?.seconds !== undefined) return Math.max(pace / 50, (next.at - from) / next.seconds)
    const toAction = this.#idleMicros / idleSeconds
    if (toAction > pace) return toAction
    const end = endOfViews((this.#needsViews && this.#narrator.views()?.views) || [])
    return Math.max((at < end && (end - this.opensAt) / viewSeconds) || pace, pace / 50)
  }

  /** Advances by `micros`, or to the next stop, violation or intercepted message. Returns whether time still runs. */
  play(micros: number): boolean {
    const session = this.#session
    const stop = this.stops.find(({ at }) => at > session.at)
    const until = Math.min(session.at + micros, stop?.at ?? Infinity, this.#nextViolation?.at ?? Infinity)
    // A violation interrupts the run. One that a card expects must not keep it from the other events up to the stop.
    const isExpected = this.#options.stops !== undefined || (stop !== undefined && this.#narrator.isScripted)
    let seen: number
    do {
      seen = session.violations.length
      session.pass(until - session.at)
      if (isExpected) for (const { name } of session.violations.slice(seen)) this.#known.add(name)
    } while (isExpected && session.violations.length > seen)
    if (stop !== undefined && (session.at === stop.at || (session.run.ended && session.at === session.head))) {
      this.wait()
      if (stop.opensCard) this.#stage.showCard()
    }
    this.notice()
    if (this.#playback === "intercepted") this.#stage.offerDelivery()
    return this.mode === "live" || this.mode === "replay"
  }

  /** The next violation that pauses the run. In a replay, it may be ahead of the displayed time. */
  get #nextViolation(): ViolationInfo | undefined {
    const session = this.#session
    if (this.#options.stops) return undefined
    return session.violations.find((each) => !this.#known.has(each.name) && pausesAt(session, each))
  }

  /** Lets only the violations after a time in microseconds pause the run. */
  #skipViolationsUntil(time: number): void {
    this.#known = new Set(this.#session.violations.flatMap(({ name, at }) => (at <= time ? name : [])))
  }

  /** Pauses at a message that has been intercepted, or at a violation that has come on the screen. */
  notice(): void {
    const [session, narrator] = [this.#session, this.#narrator]
    if (session.isRerunning) return
    if (session.takeHeld() && this.isPlaying) this.#playback = "intercepted"
    const violation = this.#nextViolation
    if (violation === undefined) return
    if (narrator.isScripted && narrator.isExplaining) {
      if (violation.at <= session.at && this.isPlaying) this.#playback = "unexplained"
    } else if (violation.at <= narrator.lastNeeded) this.#skipViolationsUntil(Infinity)
    else if (violation.at <= session.at) this.#pauseAt(violation)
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
    else if (this.isReady) {
      const [from, count] = [session.at, session.snapshots.captionTimes.length]
      const until = this.#narrator.isScripted && later < Infinity ? later : from + 2 * speed * this.rate
      this.resume()
      let runs = this.mode === "live"
      while (runs && session.at < until && session.snapshots.captionTimes.length === count)
        runs = this.play(Math.ceil((until - from) / 50))
      this.pause()
    }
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
    if (Object.entries(change).every(([name, value]) => session.design[name] === value)) this.#replay(Infinity)
    else session.redesign(change, () => this.#replay(-1))
  }

  /** Plays the run from its opening, or from shortly before the user's first fault if that is much later. */
  #replay(knownUntil: number): void {
    const session = this.#session
    const first = session.actions[0]?.at ?? this.opensAt
    this.#playsFrom = session.actions.length > 0 ? Math.max(1, first - Math.round(2 * session.pace)) : first
    this.#skipViolationsUntil(knownUntil)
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
