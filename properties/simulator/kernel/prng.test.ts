/**
 * Tests of the stateless PRNG. Draws do not depend on order, and the distributions have the right range and shape. Golden values
 * detect any change by an edit or an engine.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  exponential,
  hashPair,
  hashText,
  mixBits,
  pareto,
  RandomStream,
  randomBits,
  Simulation,
  uniformBelow,
  uniformBetween,
  withProbability,
} from "#simulator/kernel"
import { eventBudget, testNode } from "./test-node.ts"

const word = fc.integer({ min: -0x8000_0000, max: 0x7fff_ffff })
const many = 40_000
const sample = (seed: number, stream: number) => Array.from({ length: many }, (_, key) => randomBits(seed, stream, key))

/** Pearson's chi-squared statistic for equally likely cells. */
const chiSquare = (cells: readonly number[]): number => {
  const expected = cells.reduce((sum, cell) => sum + cell, 0) / cells.length
  return cells.reduce((sum, cell) => sum + (cell - expected) ** 2 / expected, 0)
}

/** The rejection threshold: 4 standard deviations above the mean of the chi-squared distribution. */
const threshold = (cells: number): number => cells - 1 + 4 * Math.sqrt(2 * (cells - 1))

const count = (values: readonly number[], cells: number): readonly number[] => {
  const counts = new Array<number>(cells).fill(0)
  for (const value of values) counts[value] = (counts[value] as number) + 1
  return counts
}

describe("a draw", () => {
  it("is a function of seed, stream and key alone", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(word, word, word), { maxLength: 20 }), (names) => {
        const once = names.map((name) => randomBits(...name))
        const backwards = names.map((_, i) => randomBits(...(names[names.length - 1 - i] as (typeof names)[number])))
        expect(backwards.reverse()).toEqual(once)
      }),
    )
  })

  it("is an int32 that changes with the seed, the stream and the key", async () => {
    await fc.assert(
      fc.property(word, word, word, word, (seed, stream, key, other) => {
        const bits = randomBits(seed, stream, key)
        expect(bits | 0).toBe(bits)
        if (other !== seed) expect(randomBits(other, stream, key)).not.toBe(bits)
        if (other !== stream) expect(randomBits(seed, other, key)).not.toBe(bits)
        if (other !== key) expect(randomBits(seed, stream, other)).not.toBe(bits)
      }),
    )
  })

  it("has distinct stream ids, and depends on the order of joined hashes", async () => {
    expect(new Set(Object.values(RandomStream)).size).toBe(Object.keys(RandomStream).length)
    await fc.assert(
      fc.property(
        word,
        word,
        (a, b) => a === b || hashPair(mixBits(a), mixBits(b)) !== hashPair(mixBits(b), mixBits(a)),
      ),
    )
  })

  it("flips half of its bits when one bit of its key flips", () => {
    const ones = (word: number) => (word >>> 0).toString(2).replaceAll("0", "").length
    for (let bit = 0; bit < 32; bit++) {
      let flipped = 0
      for (let key = 0; key < 500; key++) flipped += ones(randomBits(7, 1, key) ^ randomBits(7, 1, key ^ (1 << bit)))
      expect(flipped / 500).toBeGreaterThan(14)
      expect(flipped / 500).toBeLessThan(18)
    }
  })

  it("matches the golden values", () => {
    expect(mixBits(1)).toBe(1364076727)
    expect(hashText("")).toBe(-1421968373)
    expect(hashText("snowglobe")).toBe(1140896238)
    expect(randomBits(1, RandomStream.latency, 42)).toBe(1691936415)
    expect(randomBits(0xffff_ffff | 0, RandomStream.disk, -1)).toBe(-1887797159)
    const three = [1, 2, 3].map((key) => randomBits(7, hashText("loss"), key))
    expect(three.map((bits) => uniformBetween(bits, 300, 700))).toEqual([471, 563, 322])
    expect(three.map((bits) => exponential(bits, 5000))).toEqual([4249, 2105, 14_490])
    expect(three.map((bits) => pareto(bits, 5000))).toEqual([11_695, 7617, 90_697])
  })
})

describe("the distributions", () => {
  it("stay in range for all inputs, including the extremes", async () => {
    const bits = fc.oneof(word, fc.constantFrom(0, -1, 1, 0x7fff_ffff, -0x8000_0000))
    await fc.assert(
      fc.property(bits, fc.integer({ min: 1, max: 1e9 }), fc.integer({ min: -1e6, max: 1e6 }), (bits, span, min) => {
        const low = uniformBelow(bits, span)
        expect(Number.isInteger(low) && low >= 0 && low < span).toBe(true)
        const inside = uniformBetween(bits, min, min + span)
        expect(Number.isInteger(inside) && inside >= min && inside <= min + span).toBe(true)
        expect(withProbability(bits, 0)).toBe(false)
        expect(withProbability(bits, 1000)).toBe(true)
        const late = exponential(bits, span)
        expect(Number.isInteger(late) && late >= 0 && late <= span * 23).toBe(true)
        const later = pareto(bits, span)
        expect(Number.isInteger(later) && later >= span && later <= span * 100).toBe(true)
      }),
      { numRuns: 1000 },
    )
  })

  it.each([2, 3, 10, 97, 1000])("are uniform over %i cells", (cells) => {
    const values = sample(1, RandomStream.pick)
    expect(
      chiSquare(
        count(
          values.map((bits) => uniformBelow(bits, cells)),
          cells,
        ),
      ),
    ).toBeLessThan(threshold(cells))
    const shifted = values.map((bits) => uniformBetween(bits, -5, cells - 6) + 5)
    expect(chiSquare(count(shifted, cells))).toBeLessThan(threshold(cells))
  })

  it("are uniform for consecutive seeds and streams", () => {
    const bySeed = Array.from({ length: many }, (_, seed) => uniformBelow(randomBits(seed, hashText("loss"), 0), 100))
    const byStream = Array.from({ length: many }, (_, stream) => uniformBelow(randomBits(3, stream, 0), 100))
    expect(chiSquare(count(bySeed, 100))).toBeLessThan(threshold(100))
    expect(chiSquare(count(byStream, 100))).toBeLessThan(threshold(100))
  })

  it("are independent for consecutive keys", () => {
    const values = sample(2, RandomStream.pick)
    const pairs = values.slice(1).map((bits, i) => uniformBelow(bits, 10) * 10 + uniformBelow(values[i] as number, 10))
    expect(chiSquare(count(pairs, 100))).toBeLessThan(threshold(100))
  })

  it.each([1, 50, 300, 999])("give true in %i of 1000 draws", (permille) => {
    const hits = sample(3, hashText("loss")).filter((bits) => withProbability(bits, permille)).length
    const expected = (many * permille) / 1000
    const deviation = Math.sqrt(expected * (1 - permille / 1000))
    expect(Math.abs(hits - expected)).toBeLessThan(4 * deviation)
  })

  it("have the mean and the quantiles of the exponential distribution", () => {
    const mean = 20_000
    const values = sample(4, RandomStream.latency).map((bits) => exponential(bits, mean))
    const average = values.reduce((sum, value) => sum + value, 0) / many
    expect(Math.abs(average / mean - 1)).toBeLessThan(0.02)
    for (const [share, quantile] of [
      [0.5, Math.LN2],
      [0.9, Math.log(10)],
      [0.99, Math.log(100)],
    ] as const) {
      const under = values.filter((value) => value < mean * quantile).length / many
      expect(Math.abs(under - share)).toBeLessThan(0.01)
    }
  })

  it("agree with Math.log to the microsecond", async () => {
    await fc.assert(
      fc.property(word, (bits) => {
        const exact = -1_000_000 * Math.log(((bits >>> 0) + 0.5) / 2 ** 32)
        expect(Math.abs(exponential(bits, 1_000_000) - exact)).toBeLessThanOrEqual(0.500_001)
      }),
    )
  })

  it("have a Pareto tail that reaches k times the scale in 1 of k draws", () => {
    const values = sample(5, RandomStream.latency).map((bits) => pareto(bits, 1000))
    for (const k of [2, 10, 50]) {
      const over = values.filter((value) => value >= k * 1000).length / many
      expect(Math.abs(over * k - 1)).toBeLessThan(0.1)
    }
  })
})

describe("a node's Random", () => {
  const drawn = <A>(one: Effect.Effect<A>, cause = "this", before: readonly string[] = []): readonly A[] => {
    const simulation = new Simulation({ seed: 11 })
    const { run } = testNode(simulation)
    const all: A[] = []
    const draw = Effect.map(one, (bits) => all.push(bits))
    for (const other of before) run(Effect.asVoid(Effect.replicateEffect(draw, 3)), other)
    all.length = 0
    run(Effect.asVoid(Effect.replicateEffect(draw, 2000)), cause)
    simulation.advance(0, eventBudget)
    return all
  }

  it("gives uniform doubles in [0, 1), and uniform integers of both signs", () => {
    const doubles = drawn(Random.next)
    expect(doubles).toHaveLength(2000)
    expect(doubles.every((number) => number >= 0 && number < 1)).toBe(true)
    const tenths = doubles.map((number) => Math.floor(number * 10))
    expect(chiSquare(count(tenths, 10))).toBeLessThan(threshold(10))
    const whole = drawn(Random.nextInt)
    expect(whole.every(Number.isSafeInteger)).toBe(true)
    const eighths = whole.map((number) => Math.floor((number / Number.MAX_SAFE_INTEGER + 1) * 4))
    expect(chiSquare(count(eighths, 8))).toBeLessThan(threshold(8))
  })

  it("gives a cause the same draws regardless of what other causes drew before", () => {
    expect(drawn(Random.next, "this", ["that", "the other"])).toEqual(drawn(Random.next))
    expect(drawn(Random.next, "that")).not.toEqual(drawn(Random.next))
  })
})
