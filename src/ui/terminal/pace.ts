/**
 * The adaptive frame rate. A slow or skipped frame halves the rate, down to a quarter of the target. Two seconds of timely frames
 * double it again.
 */

/** A write that blocks for more milliseconds than this delays key handling noticeably. */
const longestMillis = 15

const slowest = 4

export class Pace {
  readonly #wanted: number
  #divisor = 1
  #inTime = 0

  constructor(framesPerSecond: number) {
    this.#wanted = framesPerSecond
  }

  get fps(): number {
    return Math.ceil(this.#wanted / this.#divisor)
  }

  /** Records that the terminal was busy. */
  busy(): void {
    this.#divisor = Math.min(slowest, this.#divisor * 2)
    this.#inTime = 0
  }

  /** Records that writing a frame took `millis`. */
  wrote(millis: number): void {
    if (millis > longestMillis) {
      this.busy()
      return
    }
    this.#inTime++
    if (this.#inTime < 2 * this.fps) return
    this.#divisor = Math.max(1, this.#divisor / 2)
    this.#inTime = 0
  }
}
