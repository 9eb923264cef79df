/**
 * A stateless, counter-based PRNG: each draw is a hash of the seed, a stream and a key.
 *
 * The key identifies what a draw is for, so removing one operation or fault leaves unrelated draws unchanged. The code uses only
 * integer arithmetic and + - * /, because `Math.pow` and `Math.log` may differ between JavaScript engines.
 */

/** MurmurHash3's 32-bit finalizer (Appleby, 2011): every input bit affects every output bit. Returns an int32. */
export const mixBits = (value: number): number => {
  let h = value
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}

/** Combines two hashes. The order of the arguments matters. Returns an int32. */
export const hashPair = (left: number, right: number): number => mixBits(Math.imul(left, 0x9e3779b1) ^ right)

/** Hashes a string with FNV-1a over its UTF-16 code units, followed by `mixBits`. Returns an int32. */
export const hashText = (text: string): number => {
  let h = 0x811c9dc5
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  return mixBits(h)
}

/** The 32 random bits for a seed, a stream and a key. The functions below map such `bits` to distributions. */
export const randomBits = (seed: number, stream: number, key: number): number => hashPair(hashPair(seed, stream), key)

/** A uniform integer in [0, bound). */
export const uniformBelow = (bits: number, bound: number): number => Math.floor(((bits >>> 0) / 0x1_0000_0000) * bound)

/** A uniform integer in [min, max]. */
export const uniformBetween = (bits: number, min: number, max: number): number =>
  min + uniformBelow(bits, max - min + 1)

/** True with a probability of `permille` / 1000. */
export const withProbability = (bits: number, permille: number): boolean => uniformBelow(bits, 1000) < permille

/** The natural logarithm of x in (0, 1]. It uses the series of artanh, so every engine gives the same bits. */
const logarithm = (x: number): number => {
  let mantissa = x
  let halvings = 0
  while (mantissa < 0.5) {
    mantissa *= 2
    halvings++
  }
  const t = (mantissa - 1) / (mantissa + 1)
  const square = t * t
  let term = t
  let sum = 0
  for (let k = 1; k <= 31; k += 2) {
    sum += term / k
    term *= square
  }
  return 2 * sum - halvings * Math.LN2
}

/** An exponentially distributed value with this mean, rounded to an integer. */
export const exponential = (bits: number, mean: number): number =>
  Math.round(-mean * logarithm(((bits >>> 0) + 0.5) / 0x1_0000_0000))

/** A long-tailed integer (Pareto with shape 1). The minimum is `scale`, the median is 2 × `scale`, and the cap is 100 × `scale`. */
export const pareto = (bits: number, scale: number): number =>
  Math.round(Math.min(scale / (((bits >>> 0) + 1) / 0x1_0000_0000), scale * 100))

/** The ids of the random streams. They keep different uses of one key independent. */
export const RandomStream = {
  latency: hashText("latency"),
  duplicate: hashText("duplicate"),
  fault: hashText("fault"),
  yield: hashText("yield"),
  pick: hashText("pick"),
  random: hashText("random"),
  disk: hashText("disk"),
  global: hashText("global"),
  fiber: hashText("fiber"),
} as const

/** A sequence of draws: each one hashes the key with the number of the draw. */
export class Prng {
  readonly #key: number
  #draws = 0

  constructor(...names: readonly number[]) {
    this.#key = names.reduce(hashPair)
  }

  /** An integer in [0, bound). */
  below(bound: number): number {
    return uniformBelow(hashPair(this.#key, this.#draws++), bound)
  }

  pick<A>(all: readonly A[]): A {
    return all[this.below(all.length)] as A
  }

  /** A copy in a random order. */
  shuffle<A>(all: readonly A[]): A[] {
    const left = [...all]
    return all.flatMap(() => left.splice(this.below(left.length), 1))
  }

  /** True with a probability between 0 and 1. */
  chance(probability: number): boolean {
    return this.below(1_000_000) < probability * 1_000_000
  }

  /** A positive integer from `min` to `max`, roughly log-uniform: it is as likely to be between 1 and 2 as between 100 and 200. */
  logUniform(min: number, max: number): number {
    const octaves = [Math.max(1, Math.ceil(min))]
    for (let low = 2 * (octaves[0] as number); low < max; low *= 2) octaves.push(low)
    const low = this.pick(octaves)
    return low + this.below(Math.max(0, Math.min(low, Math.floor(max) - low)) + 1)
  }
}
