/** Cache eviction: each policy matches its definition, and its hit rate depends on the workload. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Input } from "#simulator/run"
import { BoundedCache, FrequencySketch, policies } from "../../../../src/systems/patterns/cache-eviction/eviction.ts"
import { figure, playing, withoutStacks } from "../../play.ts"

const { play } = playing("cache-eviction")
withoutStacks()

/** Reads a key through the cache, and returns whether it hit. */
const isHit = (cache: BoundedCache, key: number): boolean => {
  if (cache.get(key) === key) return true
  cache.fill(key, key)
  return false
}

describe("a policy", () => {
  const capacity = 4
  interface Entry {
    readonly key: number
    /** The times of all requests for the key since it was added. */
    readonly requests: readonly number[]
  }
  const last = ({ requests }: Entry) => requests.at(-1) ?? 0
  /** For each policy, a comparator that sorts entries into eviction order. */
  const evictionOrder: Readonly<Record<"lru" | "fifo" | "lfu", (a: Entry, b: Entry) => number>> = {
    lru: (a, b) => last(a) - last(b),
    fifo: (a, b) => (a.requests[0] ?? 0) - (b.requests[0] ?? 0),
    lfu: (a, b) => a.requests.length - b.requests.length || last(a) - last(b),
  }

  it.each(["lru", "fifo", "lfu"] as const)("keeps the same keys as a list model: %s", async (policy) => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 9 }), { maxLength: 60 }), (keys) => {
        const cache = new BoundedCache({ evict: policy }, capacity, () => 0)
        let list: readonly Entry[] = []
        for (const [now, key] of keys.entries()) {
          const cached = list.find((entry) => entry.key === key)
          expect(isHit(cache, key)).toBe(cached !== undefined)
          if (cached === undefined && list.length === capacity) list = list.toSorted(evictionOrder[policy]).slice(1)
          list = [...list.filter((entry) => entry !== cached), { key, requests: [...(cached?.requests ?? []), now] }]
        }
      }),
    )
  })

  it.each(["lru", "fifo"] as const)(
    "has a linked list that agrees with an array after every step: %s",
    async (policy) => {
      const keys = [0, 1, 2, 3, 7, 40]
      const steps = fc.array(fc.tuple(fc.constantFrom("use", "use", "delete"), fc.constantFrom(...keys)), {
        maxLength: 60,
        size: "max",
      })
      await fc.assert(
        fc.property(steps, (steps) => {
          const list = policies[policy]()
          let model: readonly number[] = []
          for (const [action, key] of steps) {
            const others = model.filter((each) => each !== key)
            if (action === "delete") {
              list.delete(key)
              model = others
            } else if (model.includes(key)) {
              list.touch(key)
              if (policy === "lru") model = [...others, key]
            } else {
              list.add(key)
              model = [...model, key]
            }
            expect([list.size, list.victim()]).toEqual([model.length, model[0]])
            expect(keys.filter((each) => list.has(each))).toEqual(keys.filter((each) => model.includes(each)))
          }
          for (const key of model) {
            expect(list.victim()).toBe(key)
            list.delete(key)
          }
          expect(list.victim()).toBeUndefined()
        }),
      )
    },
  )

  it("can evict any entry with random eviction, and evicts only one", async () => {
    await fc.assert(
      fc.property(fc.nat({ max: capacity - 1 }), (victim) => {
        const cache = new BoundedCache({ evict: "random" }, capacity, () => victim / capacity)
        for (let key = 0; key <= capacity; key++) expect(isHit(cache, key)).toBe(false)
        expect([0, 1, 2, 3].filter((key) => key !== victim).every((key) => isHit(cache, key))).toBe(true)
        expect(isHit(cache, victim)).toBe(false)
      }),
    )
  })

  it("never underestimates a key's frequency, and ages old requests out", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 99 }), { maxLength: 90 }), (keys) => {
        const sketch = new FrequencySketch(10)
        for (const key of keys) sketch.increment(key)
        for (const key of keys)
          expect(sketch.estimate(key)).toBeGreaterThanOrEqual(keys.filter((each) => each === key).length)
      }),
    )
    const sketch = new FrequencySketch(10)
    for (let times = 0; times < 60; times++) sketch.increment(0)
    for (let key = 1; key <= 1000; key++) sketch.increment(key)
    expect(sketch.estimate(0)).toBeLessThan(20)
  })
})

describe("the hit rate", () => {
  const loopHitRate = (evict: string, overrides: Partial<Input> = {}) =>
    figure(play("lru-thrashing", { design: { evict }, ...overrides }), "hit rate of scans")

  it("is 0 with LRU on a loop 10 % larger than the cache, and higher with random eviction", () => {
    expect(loopHitRate("lru")).toBe(0)
    expect(Math.abs(loopHitRate("random") - 82)).toBeLessThan(3)
    expect(loopHitRate("lru", { size: { keys: 100 } })).toBeGreaterThan(98)
  })
})
