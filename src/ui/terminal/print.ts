/**
 * The paint cache keeps the cells of an area with the value that they show. Most of the screen is unchanged between frames, and
 * comparing values is much cheaper than painting them.
 */
import { deepEqual } from "../deep-equal.ts"

/** A grid of cells in row-major order. */
export interface Cells {
  readonly width: number
  readonly codes: Uint32Array
  readonly styles: Uint16Array
}

export class Print implements Cells {
  readonly width: number
  readonly height: number
  readonly codes: Uint32Array
  readonly styles: Uint16Array
  #of: unknown

  constructor(width: number, height: number) {
    this.width = width
    this.height = height
    this.codes = new Uint32Array(width * height)
    this.styles = new Uint16Array(width * height)
  }

  /** Whether the cached cells show an equal value. */
  shows(of: unknown): boolean {
    const isSame = deepEqual(this.#of, of)
    // Keep the new object, so that the next comparison succeeds by identity.
    if (isSame) this.#of = of
    return isSame
  }

  /** Stores a value and the area of `cells` that starts at the index `first`. */
  take(of: unknown, cells: Cells, first: number): void {
    this.#of = of
    this.#copy(cells, first, this, 0)
  }

  /** Copies the cached cells into the area of `cells` that starts at the index `first`. */
  put(cells: Cells, first: number): void {
    this.#copy(this, 0, cells, first)
  }

  #copy(from: Cells, first: number, to: Cells, start: number): void {
    for (let y = 0; y < this.height; y++) {
      for (let x = 0; x < this.width; x++) {
        to.codes[start + y * to.width + x] = from.codes[first + y * from.width + x] as number
        to.styles[start + y * to.width + x] = from.styles[first + y * from.width + x] as number
      }
    }
  }
}
