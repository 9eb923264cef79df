/** The frame clock. It schedules frames while something is animated, and otherwise holds no timer until it is woken. */

export class FrameClock {
  readonly #intervalMillis: number
  readonly #frame: (wallMillis: number) => boolean
  #timer: ReturnType<typeof setTimeout> | undefined
  #last = 0

  /** `frame` receives the wall milliseconds since the previous frame or wake-up. Returning false stops the clock. */
  constructor(fps: number, frame: (wallMillis: number) => boolean) {
    this.#intervalMillis = 1000 / fps
    this.#frame = frame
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
    const due = from + this.#intervalMillis
    this.#timer = setTimeout(() => this.#tick(due), Math.max(0, due - performance.now()))
  }

  #tick(due: number): void {
    const now = performance.now()
    const wallMillis = now - this.#last
    this.#last = now
    const moves = this.#frame(wallMillis)
    this.#timer = undefined
    if (!moves) return
    // Keep the schedule after a frame that was on time. After a late one, wait a full interval so that keys are handled.
    const done = performance.now()
    this.#schedule(done - due < this.#intervalMillis ? due : done)
  }
}
