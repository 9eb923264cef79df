/// <reference lib="dom" />
/** Plays a `PageRun` from stop to stop. The simulation advances in slices between animation frames, so the page stays responsive. */
import { clamp } from "#simulator/util"
import { type CaptionStop, type PageRun, rateToEnd } from "#ui/page-run"

/** The events in one slice, and the milliseconds of simulation per frame: during playback, and while the user is waiting. */
const eventsPerSlice = 500
const playingBudgetMillis = 6
const loadingBudgetMillis = 40
/** Progress is shown once loading has taken this many milliseconds. */
const progressDelayMillis = 300
/** The faults of a run without stops take at most this many wall seconds. */
const maxSeconds = 20

export const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches

/** A run, and how to play it. Times are in microseconds. */
export interface PageScene {
  readonly pageRun: PageRun
  /** The start of the time line. */
  readonly from: number
  /** Playback pauses at each stop, and ends at the last one. Without stops, it ends at the violation, or else with the run. */
  readonly stops: readonly CaptionStop[]
  /** A violation up to this time does not end playback, because the user has gone past it. */
  readonly after: number
}

/** The violation at which a scene without stops ends, if there is one. */
const finalViolationOf = ({ pageRun: { violation }, after }: PageScene) =>
  violation !== undefined && violation.at > after ? violation : undefined

/** A verdict without a violation covers the recovery phase, so the scene does too. */
const endOf = (scene: PageScene): number => {
  const { pageRun, stops, after } = scene
  const endOfRun = pageRun.result === undefined ? Math.max(pageRun.now, pageRun.input.calmAt) : pageRun.now
  return stops.at(-1)?.at ?? finalViolationOf(scene)?.at ?? Math.max(after, endOfRun)
}

/** Whether the end of a scene is known and simulated. */
const isWhole = (scene: PageScene): boolean => {
  const { pageRun, stops } = scene
  const isKnown = stops.length > 0 || pageRun.result !== undefined || finalViolationOf(scene) !== undefined
  return isKnown && pageRun.has(endOf(scene))
}

export class PagePlayer {
  readonly #draw: () => void
  #scene: PageScene | undefined
  #next: { readonly scene: PageScene; readonly at: number; readonly since: number } | undefined
  #at = 0
  #isPlaying = false
  #isAwake = false
  #since = 0

  /** `draw` renders the current frame. */
  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** The scene on display. */
  get scene(): PageScene | undefined {
    return this.#scene
  }

  /** Whether another scene is loading to replace it. */
  get isChanging(): boolean {
    return this.#next !== undefined
  }

  /** The loading progress, from 0 to 1. It is undefined unless loading has taken `progressDelayMillis`. */
  get progress(): number | undefined {
    if (this.#next === undefined || performance.now() < this.#next.since + progressDelayMillis) return undefined
    return this.#next.scene.pageRun.share
  }

  /** The displayed time in microseconds, or the one that is loading. */
  get at(): number {
    return this.#next?.at ?? this.#at
  }

  /** The end of the time line, as far as it is known. */
  get end(): number {
    return this.#scene === undefined ? 0 : endOf(this.#scene)
  }

  get isPlaying(): boolean {
    return this.#isPlaying
  }

  get isAtEnd(): boolean {
    return this.#next === undefined && this.#scene !== undefined && isWhole(this.#scene) && this.#at >= this.end
  }

  /** The speed, in virtual microseconds per wall second. */
  get rate(): number {
    if (this.#scene === undefined) return 1
    const { pageRun, from, stops } = this.#scene
    if (stops.length === 0 && finalViolationOf(this.#scene) === undefined) {
      const { calmAt } = pageRun.input
      // The user has already seen the faults of a counterexample, so they play faster.
      const rate = rateToEnd(this.#at, pageRun.counterexampleTo === undefined ? calmAt : from, calmAt)
      return Math.max(pageRun.pace, (calmAt - from) / maxSeconds, rate)
    }
    const next = stops.find(({ at }) => at > this.#at)
    if (next?.seconds === undefined) return Math.max(pageRun.pace, (this.end - from) / maxSeconds)
    // Stops that are only moments apart do not need seconds.
    return Math.max(
      pageRun.pace / 50,
      (next.at - (stops.findLast(({ at }) => at <= this.#at)?.at ?? from)) / next.seconds,
    )
  }

  /** Switches to another scene once it is simulated up to `at`, which may be infinite. The current one stays on display until then. */
  load(scene: PageScene, at: number): void {
    this.#next = { scene, at, since: performance.now() }
    this.#wake()
  }

  /** Goes to a time, or as near to it as the run allows. */
  seek(at: number): void {
    if (this.#scene === undefined) return
    const { pageRun, from } = this.#scene
    this.#at = clamp(pageRun.has(at) ? at : pageRun.now - 1, from, this.end)
  }

  setPlaying(isPlaying: boolean): void {
    if (isPlaying && this.isAtEnd) this.#at = this.#scene?.from ?? 0
    this.#isPlaying = isPlaying
    this.#since = performance.now()
    this.#wake()
  }

  #wake(): void {
    if (this.#isAwake) return
    this.#isAwake = true
    requestAnimationFrame(this.#tick)
  }

  readonly #tick = (now: number): void => {
    this.#work()
    this.#change()
    // After a long gap, as in a background tab, resume without catching up.
    if (this.#isPlaying && this.#next === undefined) this.#play(clamp(now - this.#since, 0, 100))
    this.#since = now
    this.#draw()
    this.#isAwake = this.#isPlaying || this.#next !== undefined || this.#scene?.pageRun.result === undefined
    if (this.#isAwake) requestAnimationFrame(this.#tick)
  }

  #work(): void {
    const { pageRun } = this.#next?.scene ?? this.#scene ?? {}
    if (pageRun === undefined) return
    const isBuffered = this.#next === undefined && this.#isPlaying && pageRun.has(this.#at + this.rate)
    const end = performance.now() + (isBuffered ? playingBudgetMillis : loadingBudgetMillis)
    while (pageRun.result === undefined && performance.now() < end) pageRun.make(eventsPerSlice)
  }

  /** Switches to the scene that was loading, once it is ready. */
  #change(): void {
    if (this.#next === undefined) return
    const { scene, at } = this.#next
    if (!scene.pageRun.has(at) && !isWhole(scene)) return
    this.#next = undefined
    this.#scene = scene
    this.#at = Math.min(at, this.end)
  }

  /** Advances by `millis` of wall time, at most to the next stop. If the user prefers reduced motion, it jumps there. */
  #play(millis: number): void {
    const stop = this.#scene?.stops.find(({ at }) => at > this.#at)?.at ?? Infinity
    this.seek(Math.min(stop, prefersReducedMotion() ? Infinity : this.#at + Math.ceil((this.rate * millis) / 1000)))
    if (this.#at === stop || this.isAtEnd) this.#isPlaying = false
  }
}
