/**
 * Estimates how often each key was requested recently: a count-min sketch (Cormode and Muthukrishnan, 2005) with the
 * periodic halving of TinyLFU (Einziger, Friedman and Manes, 2017).
 */
import { join } from "#world"

const rows = 4
/** Counters per row, for each entry of the cache's capacity. */
const width = 4
/** The counters are halved when the request count reaches this multiple of the cache's capacity. */
const memory = 10

export class Sketch {
  /** The counters, in row-major order. */
  readonly #counts: Uint8ClampedArray
  readonly #room: number
  #requests = 0

  constructor(room: number) {
    this.#room = room
    this.#counts = new Uint8ClampedArray(rows * width * room)
  }

  /** The estimated frequency of a key. Hash collisions can make it too high, but never too low. */
  of(key: number): number {
    let least = Number.POSITIVE_INFINITY
    for (let row = 0; row < rows; row++) least = Math.min(least, this.#counts[this.#place(key, row)] as number)
    return least
  }

  add(key: number): void {
    for (let row = 0; row < rows; row++) (this.#counts[this.#place(key, row)] as number)++
    if (++this.#requests < memory * this.#room) return
    // An indexed loop, because `entries()` allocates a pair for each counter.
    const counts = this.#counts
    for (let place = 0; place < counts.length; place++) counts[place] = (counts[place] as number) >> 1
    this.#requests >>= 1
  }

  #place(key: number, row: number): number {
    const length = width * this.#room
    return row * length + ((join(row, key) >>> 0) % length)
  }
}
