// A map from values to numbers. Small non-negative integers, which most unique values are, are found without hashing.
import { none } from "../versions.ts"

/** A page covers 2^10 consecutive integers. Values from 2^24 on go to a `Map`. */
const pageBits = 10
const pageMask = (1 << pageBits) - 1
const maxPagedValue = 1 << 24

export class ValueIndex {
  /** Each slot holds the value's number plus 1, or 0 if the value is absent. */
  readonly #pages: (Int32Array | undefined)[] = []
  /** How many more pages may be allocated. */
  #pagesLeft: number
  readonly #others = new Map<unknown, number>()

  /** `size` is the expected number of values. */
  constructor(size: number) {
    this.#pagesLeft = size >> 6
  }

  /** Adds a value, or returns false if it is already present. */
  add(value: unknown, number: number): boolean {
    const page = this.#page(value, true)
    if (page !== undefined) {
      const place = (value as number) & pageMask
      if (page[place] !== 0) return false
      page[place] = number + 1
      return true
    }
    if (this.#others.has(value)) return false
    this.#others.set(value, number)
    return true
  }

  /** The number of a value, or `none`. */
  get(value: unknown): number {
    const page = this.#page(value, false)
    if (page !== undefined) return (page[(value as number) & pageMask] as number) - 1
    return this.#others.get(value) ?? none
  }

  #page(value: unknown, isNeeded: boolean): Int32Array | undefined {
    if (typeof value !== "number" || (value | 0) !== value || value < 0 || value >= maxPagedValue) return undefined
    const nth = value >>> pageBits
    let page = this.#pages[nth]
    if (page === undefined && isNeeded && this.#pagesLeft > 0) {
      this.#pagesLeft--
      page = new Int32Array(1 << pageBits)
      this.#pages[nth] = page
    }
    return page
  }
}
