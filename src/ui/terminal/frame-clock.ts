/** The frame clock. It schedules frames while something is animated, and otherwise holds no timer until it is woken. */

export interface FrameClockOptions {
  /** Receives the wall milliseconds since the previous frame or wake-up. Returning false stops the clock. */
  readonly frame: (wallMillis: number) => boolean
  /** Returns the frame rate. It is read before each frame. */
  readonly fps: () => number
}

export class FrameClock {
  readonly #options: FrameClockOptions
  #timer: ReturnType<typeof setTimeout> | undefined
  #last = 0

  constructor(options: FrameClockOptions) {
    this.#options = options
  }

  /** Starts the clock if it is stopped. */
  wake(): void {
    if (this.#timer !== undefined) return
    this.#last = performance.now()
    this.#schedule(this.#last)
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #schedule(from: number): void {
    const due = from + 1000 / this.#options.fps()
    this.#timer = setTimeout(() => this.#tick(due), Math.max(0, due - performance.now()))
  }

  #tick(due: number): void {
    const now = performance.now()
    const wallMillis = now - this.#last
    this.#last = now
    const moves = this.#options.frame(wallMillis)
    this.#timer = undefined
    if (!moves) return
    // Keep the schedule after a frame that was on time. After a late one, wait a full interval so that keys are handled.
    const done = performance.now()
    this.#schedule(done - due < 1000 / this.#options.fps() ? due : done)
  }
}
