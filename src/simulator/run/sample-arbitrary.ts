/** Draws values from an arbitrary, synchronously. */
import * as fc from "fast-check"
import { xorshift128plus } from "pure-rand/generator/xorshift128plus"

/** fast-check's bias factor for the nth run of a property: 1 in this many values is small or extreme. */
const biasOf = (nth: number): number => 2 + Math.floor(Math.log10(nth + 1))

/**
 * Returns the `numRuns` values that `fc.sample` generates from the same seed. `fc.sample` returns a promise, but the input of a run
 * must be a plain function of its seed.
 */
export const drawValues = <A>(
  arbitrary: fc.Arbitrary<A>,
  { seed, numRuns }: { readonly seed: number; readonly numRuns: number },
): A[] => {
  const generator = xorshift128plus(seed | 0)
  return Array.from({ length: numRuns }, (_, nth) => {
    generator.jump()
    return arbitrary.generate(new fc.Random(generator), biasOf(nth)).value_
  })
}
