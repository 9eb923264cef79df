// Growable columns, which store one field of many operations.
import type { Edn } from "./edn.ts"
import { isList } from "./micros.ts"

type ArrayType = typeof Float64Array | typeof Uint32Array | typeof Uint8Array

/** A column of numbers in a typed array. */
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

/** A block holds 2^16 values. */
const blockBits = 16
const blockSize = 2 ** blockBits

/** A column of arbitrary values. It grows in blocks, because a single array would be copied whenever it is full. */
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

/** Marks a value that is not a pair. */
const notAPair = Symbol("alone")

/** A column of EDN values. Many are `[key value]` pairs, which are stored as two fields and rebuilt on demand. */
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

  /** The first item of a pair. */
  keyAt(place: number): Edn | undefined {
    return this.#first.at(place)
  }

  /** The second item of a pair, or undefined if the value is not a pair. */
  valueAt(place: number): Edn | undefined {
    const second = this.#second.at(place)
    return second === notAPair ? undefined : second
  }
}
