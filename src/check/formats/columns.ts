/** Something of each of many operations, without an object for each. */
import type { Edn } from "./edn.ts"
import { isList } from "./micros.ts"

type Kind = typeof Float64Array | typeof Uint32Array | typeof Uint8Array

/** Numbers, each in as few bytes as its kind takes. */
export class Numbers {
  readonly #kind: Kind
  #numbers: InstanceType<Kind>

  constructor(kind: Kind) {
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
const bits = 16
const size = 2 ** bits

/** Anything, in blocks: one list of all would be copied each time it is full. */
export class Column<A> {
  readonly #blocks: A[][] = [[]]

  set(place: number, value: A): void {
    let block = this.#blocks[place >>> bits]
    if (block === undefined) {
      block = new Array(size)
      this.#blocks[place >>> bits] = block
    }
    block[place & (size - 1)] = value
  }

  at(place: number): A | undefined {
    return this.#blocks[place >>> bits]?.[place & (size - 1)]
  }
}

/** In place of what would be second in a pair. */
const alone = Symbol("alone")

/** Values, which in many histories are pairs, `[key value]`: what is in them is kept, and a pair made where one is asked for. */
export class Values {
  readonly #first = new Column<Edn | undefined>()
  readonly #second = new Column<Edn | typeof alone>()

  set(place: number, value: Edn | undefined): void {
    const isPair = isList(value) && value.length === 2
    this.#first.set(place, isPair ? value[0] : value)
    this.#second.set(place, isPair ? (value[1] as Edn) : alone)
  }

  at(place: number): Edn | undefined {
    const second = this.#second.at(place)
    return second === undefined || second === alone ? this.#first.at(place) : [this.#first.at(place) ?? null, second]
  }

  /** The first of a pair. */
  keyAt(place: number): Edn | undefined {
    return this.#first.at(place)
  }

  /** The second of a pair; undefined where there is none. */
  valueAt(place: number): Edn | undefined {
    const second = this.#second.at(place)
    return second === alone ? undefined : second
  }
}
