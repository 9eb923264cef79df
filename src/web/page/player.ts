/// <reference lib="dom" />
/** Plays a `Film` from stop to stop. The simulation advances in slices between animation frames, so the page stays responsive. */
import { clamp } from "#simulator/util"
import { type CaptionStop, type Film, rateToEnd } from "#ui/film"

/** The events in one slice, and the milliseconds of simulation per frame: during playback, and while the user is waiting. */
const eventsPerSlice = 500
const playingBudgetMillis = 6
const loadingBudgetMillis = 40
/** Progress is shown once loading has taken this many milliseconds. */
const progressDelayMillis = 300
/** The faults of a film without stops take at most this many wall seconds. */
const maxSeconds = 20

export const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches

/** A film, and how to play it. Times are in microseconds. */
export interface FilmScene {
  readonly film: Film
  /** The start of the time line. */
  readonly from: number
  /** Playback pauses at each stop, and ends at the last one. Without stops, it ends at the violation, or else with the run. */
  readonly stops: readonly CaptionStop[]
  /** A violation up to this time does not end playback, because the user has gone past it. */
  readonly after: number
}

/** The violation at which a scene without stops ends, if there is one. */
const finalViolationOf = ({ film: { violation }, after }: FilmScene) =>
  violation !== undefined && violation.at > after ? violation : undefined

/** A verdict without a violation covers the recovery phase, so the scene does too. */
const endOf = (scene: FilmScene): number => {
  const { film, stops, after } = scene
  const endOfRun = film.result === undefined ? Math.max(film.now, film.input.calmAt) : film.now
  return stops.at(-1)?.at ?? finalViolationOf(scene)?.at ?? Math.max(after, endOfRun)
}

/** Whether the end of a scene is known and simulated. */
const isWhole = (scene: FilmScene): boolean => {
  const { film, stops } = scene
  const isKnown = stops.length > 0 || film.result !== undefined || finalViolationOf(scene) !== undefined
  return isKnown && film.has(endOf(scene))
}

export class FilmPlayer {
  readonly #draw: () => void
  #scene: FilmScene | undefined
  #next: { readonly scene: FilmScene; readonly at: number; readonly since: number } | undefined
  #at = 0
  #isPlaying = false
  #isAwake = false
  #since = 0

  /** `draw` renders the current frame. */
  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** The scene on display. */
  get scene(): FilmScene | undefined {
    return this.#scene
  }

  /** Whether another scene is loading to replace it. */
  get isChanging(): boolean {
    return this.#next !== undefined
  }

  /** The loading progress, from 0 to 1. It is undefined unless loading has taken `progressDelayMillis`. */
  get progress(): number | undefined {
    if (this.#next === undefined || performance.now() < this.#next.since + progressDelayMillis) return undefined
    return this.#next.scene.film.share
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
    const { film, from, stops } = this.#scene
    if (stops.length === 0 && finalViolationOf(this.#scene) === undefined) {
      const { calmAt } = film.input
      // The user has already seen the faults of a counterexample, so they play faster.
      const rate = rateToEnd(this.#at, film.counterexampleTo === undefined ? calmAt : from, calmAt)
      return Math.max(film.pace, (calmAt - from) / maxSeconds, rate)
    }
    const next = stops.find(({ at }) => at > this.#at)
    if (next?.seconds === undefined) return Math.max(film.pace, (this.end - from) / maxSeconds)
    // Stops that are only moments apart do not need seconds.
    return Math.max(film.pace / 50, (next.at - (stops.findLast(({ at }) => at <= this.#at)?.at ?? from)) / next.seconds)
  }

  /** Switches to another scene once it is simulated up to `at`, which may be infinite. The current one stays on display until then. */
  load(scene: FilmScene, at: number): void {
    this.#next = { scene, at, since: performance.now() }
    this.#wake()
  }

  /** Goes to a time, or as near to it as the film allows. */
  seek(at: number): void {
    if (this.#scene === undefined) return
    const { film, from } = this.#scene
    this.#at = clamp(film.has(at) ? at : film.now - 1, from, this.end)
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
    this.#isAwake = this.#isPlaying || this.#next !== undefined || this.#scene?.film.result === undefined
    if (this.#isAwake) requestAnimationFrame(this.#tick)
  }

  #work(): void {
    const { film } = this.#next?.scene ?? this.#scene ?? {}
    if (film === undefined) return
    const isBuffered = this.#next === undefined && this.#isPlaying && film.has(this.#at + this.rate)
    const end = performance.now() + (isBuffered ? playingBudgetMillis : loadingBudgetMillis)
    while (film.result === undefined && performance.now() < end) film.make(eventsPerSlice)
  }

  /** Switches to the scene that was loading, once it is ready. */
  #change(): void {
    if (this.#next === undefined) return
    const { scene, at } = this.#next
    if (!scene.film.has(at) && !isWhole(scene)) return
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
