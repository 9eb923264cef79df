/** Something of each of many operations, without an object for each. */
import type { Edn } from "./edn.ts"
import { isList } from "./micros.ts"

type ArrayType = typeof Float64Array | typeof Uint32Array | typeof Uint8Array

/** Numbers, each in as few bytes as its kind takes. */
export class NumberColumn {
  readonly #kind: ArrayType
  #numbers: InstanceType<ArrayType>

  constructor(kind: ArrayType) {
    this.#kind = kind
    this.#numbers = new kind(256)
  }

  set(place: number, number: number): void {
    if (place >= this.#numbers.length) {
      const longer = new this.#kind(2 * place)
      longer.set(this.#numbers)
      this.#numbers = longer
    }
    this.#numbers[place] = number
  }

  at(place: number): number {
    return this.#numbers[place] as number
  }
}

/** So many things are in a block, as a power of two. */
const blockBits = 16
const blockSize = 2 ** blockBits

/** Anything, in blocks: one list of all would be copied each time it is full. */
export class Column<A> {
  readonly #blocks: A[][] = [[]]

  set(place: number, value: A): void {
    let block = this.#blocks[place >>> blockBits]
    if (block === undefined) {
      block = new Array(blockSize)
      this.#blocks[place >>> blockBits] = block
    }
    block[place & (blockSize - 1)] = value
  }

  at(place: number): A | undefined {
    return this.#blocks[place >>> blockBits]?.[place & (blockSize - 1)]
  }
}

/** In place of what would be second in a pair. */
const notAPair = Symbol("alone")

/** Values, which in many histories are pairs, `[key value]`: what is in them is kept, and a pair made where one is asked for. */
export class ValueColumn {
  readonly #first = new Column<Edn | undefined>()
  readonly #second = new Column<Edn | typeof notAPair>()

  set(place: number, value: Edn | undefined): void {
    const isPair = isList(value) && value.length === 2
    this.#first.set(place, isPair ? value[0] : value)
    this.#second.set(place, isPair ? (value[1] as Edn) : notAPair)
  }

  at(place: number): Edn | undefined {
    const second = this.#second.at(place)
    return second === undefined || second === notAPair ? this.#first.at(place) : [this.#first.at(place) ?? null, second]
  }

  /** The first of a pair. */
  keyAt(place: number): Edn | undefined {
    return this.#first.at(place)
  }

  /** The second of a pair; undefined where there is none. */
  valueAt(place: number): Edn | undefined {
    const second = this.#second.at(place)
    return second === notAPair ? undefined : second
  }
}
