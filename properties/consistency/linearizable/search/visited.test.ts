/** Tests the visited set of the search against a direct definition of dominance. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Visited } from "../../../../src/consistency/linearizable/search/visited.ts"

interface Tried {
  readonly stage: number
  readonly state: number
  readonly left: readonly number[]
  readonly used: readonly number[]
}

const word = fc.constantFrom(0, 1, 2, 3, 1 << 31)
const tried = fc.record({
  stage: fc.nat(12),
  state: fc.nat(12),
  left: fc.tuple(word, word),
  used: fc.tuple(fc.nat(3), word),
})

const isDominated = (one: Tried, by: Tried): boolean =>
  one.stage === by.stage &&
  one.state === by.state &&
  one.left.every((bits, i) => bits === by.left[i]) &&
  one.used.every((bits, i) => ((by.used[i] as number) & ~bits) === 0)

const visited = new Visited()
const add = ({ stage, state, left, used }: Tried): boolean => {
  // Split the remaining operations between the two bit sets.
  const [some, others] = [left.map((bits) => bits & 1), left.map((bits) => bits & ~1)]
  return visited.add(stage, state, Int32Array.from(some), Int32Array.from(others), Int32Array.from(used))
}

describe("a configuration", () => {
  it("is new unless a visited one dominates it", async () => {
    await fc.assert(
      fc.property(fc.array(tried, { minLength: 1000, maxLength: 2000, size: "max" }), (all) => {
        visited.reset(2, 2)
        const kept = new Map<string, Tried[]>()
        for (const one of all) {
          const alike = kept.get(`${one.stage} ${one.state}`) ?? []
          const isNew = !alike.some((other) => isDominated(one, other))
          expect(add(one)).toBe(isNew)
          if (isNew) kept.set(`${one.stage} ${one.state}`, [...alike, one])
        }
      }),
      { numRuns: 6 },
    )
  })

  it.for([
    ["advances", 1, 16.8e6],
    ["stays at one stage", 0, 67.1e6],
  ] as const)(
    "is forgotten when the set is full, at a limit that depends on progress: the search %s",
    ([, pace, bytes]) => {
      visited.reset(1, 1000)
      const [left, used] = [Int32Array.of(0), new Int32Array(1000)]
      const add = (nth: number) => visited.add(pace * nth, nth, left, left, used)
      let count = 0
      while (add(count) && !add(0)) count++
      expect((count * 4016) / bytes).toBeCloseTo(1, 1)
      expect(add(count)).toBe(false)
    },
  )
})
