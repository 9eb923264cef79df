/** Random choices for targeted runs: a keyed PRNG, and grouping for stratified sampling. */
import { below, join } from "#sim"

/** A counter-based PRNG: each draw hashes the key with the number of the draw. */
export class Prng {
  readonly #key: number
  #draws = 0

  constructor(...names: readonly number[]) {
    this.#key = names.reduce(join)
  }

  /** An integer in [0, bound). */
  below(bound: number): number {
    return below(join(this.#key, this.#draws++), bound)
  }

  pick<A>(all: readonly A[]): A {
    return all[this.below(all.length)] as A
  }
}

/** Groups values by class. Picking a class first makes a rare event as likely as a heartbeat. */
export const byClass = <A>(all: readonly (readonly [name: string, each: A])[]): ReadonlyMap<string, readonly A[]> => {
  const classes = new Map<string, A[]>()
  for (const [name, each] of all) {
    const known = classes.get(name)
    if (known === undefined) classes.set(name, [each])
    else known.push(each)
  }
  return classes
}
