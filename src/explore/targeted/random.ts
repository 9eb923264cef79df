import { below, join } from "#sim"

/** A die that is thrown again and again: each throw is another draw of its key. */
export class Dice {
  readonly #key: number
  #thrown = 0

  constructor(...names: readonly number[]) {
    this.#key = names.reduce(join)
  }

  /** A whole number in [0, bound). */
  below(bound: number): number {
    return below(join(this.#key, this.#thrown++), bound)
  }

  pick<A>(all: readonly A[]): A {
    return all[this.below(all.length)] as A
  }
}
