import { below, join } from "#sim"

/** A die that is thrown again and again: each throw is another draw of its key. */
export class Prng {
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

/** What reads alike, together: what is rare is drawn as often as a heartbeat. */
export const byClass = <A>(all: readonly (readonly [name: string, each: A])[]): ReadonlyMap<string, readonly A[]> => {
  const classes = new Map<string, A[]>()
  for (const [name, each] of all) {
    const known = classes.get(name)
    if (known === undefined) classes.set(name, [each])
    else known.push(each)
  }
  return classes
}
