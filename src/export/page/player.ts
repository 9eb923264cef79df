/// <reference lib="dom" />
/** Plays an animated run (`Film`). The simulation advances in slices between animation frames, so the page stays responsive. */
import { type Film, type Frame, frameMillis } from "#ui/film"

/** The events in one slice, and the milliseconds of simulation per frame: during playback, and while the user is waiting. */
const eventsPerSlice = 500
const playingBudgetMillis = 8
const loadingBudgetMillis = 40
/** Progress is shown once loading has taken this many milliseconds. */
const progressDelayMillis = 300
/** The number of buffered frames that is enough for smooth playback. */
const bufferedFrames = 30

/** A position to seek to: a time in microseconds, or the end. */
export type Position = number | "end"

/** The film to show, and the position to start at. */
interface Scene {
  readonly film: Film
  readonly at: Position
  /** Playback stops at this time, in microseconds. */
  readonly until?: number | undefined
}

export class Player {
  readonly #draw: () => void
  #film: Film | undefined
  #next: (Scene & { readonly since: number }) | undefined
  #index = 0
  #until: number | undefined
  #isPlaying = false
  #isAwake = false
  #since = 0

  /** `draw` renders the current frame. */
  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** The film on display. */
  get film(): Film | undefined {
    return this.#film
  }

  /** Whether another film is loading to replace it. */
  get isChanging(): boolean {
    return this.#next !== undefined
  }

  /** The loading progress, from 0 to 1. It is undefined unless loading has taken `progressDelayMillis`. */
  get progress(): number | undefined {
    if (this.#next === undefined || performance.now() < this.#next.since + progressDelayMillis) return undefined
    return this.#next.film.share
  }

  /** The index of the frame on display. */
  get index(): number {
    return this.#index
  }

  get isPlaying(): boolean {
    return this.#isPlaying
  }

  get isAtEnd(): boolean {
    const { isWhole = false } = this.#film?.frames ?? {}
    return this.#next === undefined && (isWhole || this.#isHeld) && this.#index >= this.last
  }

  /** The index of the last frame that can be shown so far. */
  get last(): number {
    const { count = 1 } = this.#film?.frames ?? {}
    const until = this.#until === undefined ? undefined : this.#film?.indexAt(this.#until)
    return Math.max(0, Math.min(count - 1, until ?? count))
  }

  /** Whether the simulation has reached the time at which playback stops. */
  get #isHeld(): boolean {
    return this.#until !== undefined && (this.#film?.now ?? 0) >= this.#until
  }

  get frame(): Frame {
    if (this.#until !== undefined && this.#isHeld && this.#index >= this.last) return { at: this.#until, rate: 1 }
    return this.#film?.frame(this.#index) ?? { at: 0, rate: 1 }
  }

  /** Switches to another film once it is simulated up to the start position. The current film stays on display until then. */
  load(scene: Scene): void {
    this.#next = { ...scene, since: performance.now() }
    this.#wake()
  }

  seek(index: number): void {
    this.#index = Math.max(0, Math.min(this.last, index))
    this.#draw()
  }

  setPlaying(isPlaying: boolean): void {
    if (isPlaying && this.isAtEnd) this.#index = 0
    this.#isPlaying = isPlaying
    this.#since = performance.now()
    this.#wake()
    this.#draw()
  }

  #wake(): void {
    if (this.#isAwake) return
    this.#isAwake = true
    requestAnimationFrame(this.#tick)
  }

  readonly #tick = (now: number): void => {
    this.#work()
    this.#change()
    if (this.#isPlaying && this.#next === undefined) this.#play(now)
    this.#draw()
    this.#isAwake = this.#isPlaying || this.#next !== undefined || this.#film?.result === undefined
    if (this.#isAwake) requestAnimationFrame(this.#tick)
  }

  #work(): void {
    const film = this.#next?.film ?? this.#film
    if (film === undefined) return
    const isBuffered = this.#next === undefined && this.#isPlaying && film.frames.count > this.#index + bufferedFrames
    const end = performance.now() + (isBuffered ? playingBudgetMillis : loadingBudgetMillis)
    while (film.result === undefined && performance.now() < end) film.make(eventsPerSlice)
  }

  /** Switches to the film that was loading, once it is ready. */
  #change(): void {
    if (this.#next === undefined) return
    const { film, at, until } = this.#next
    const { count, isWhole } = film.frames
    if (!isWhole && (at === "end" || count === 0 || film.frame(count - 1).at < at)) return
    this.#next = undefined
    this.#film = film
    this.#until = until
    this.#index = at === "end" ? Math.max(0, count - 1) : film.indexAt(at)
  }

  #play(now: number): void {
    const passed = Math.floor((now - this.#since) / frameMillis)
    if (passed <= 0) return
    // After a long gap, as in a background tab, resume without catching up.
    this.#since = passed > 15 ? now : this.#since + passed * frameMillis
    this.#index = Math.min(this.last, this.#index + Math.min(passed, 4))
    if (this.isAtEnd) this.#isPlaying = false
  }
}
