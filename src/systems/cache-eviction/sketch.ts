/**
 * About how often each key was asked for lately: a count-min sketch (Cormode and Muthukrishnan, 2005) that forgets, as TinyLFU has it
 * (Einziger, Friedman and Manes, 2017).
 */
import { join } from "#world"

const rows = 4
/** Counts for each entry that there is room for, in each row. */
const width = 4
/** How many requests are remembered, for each entry that there is room for. */
const memory = 10

export class Sketch {
  /** Row after row. */
  readonly #counts: Uint8ClampedArray
  readonly #room: number
  #requests = 0

  constructor(room: number) {
    this.#room = room
    this.#counts = new Uint8ClampedArray(rows * width * room)
  }

  /** Never too low; too high where other keys share its counts. */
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
