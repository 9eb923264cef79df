/**
 * Cache eviction: a cache with a fixed capacity, the policies LRU, FIFO, LFU and random, and the admission filter of
 * TinyLFU (Einziger, Friedman and Manes, 2017).
 */
import { hashPair } from "#simulator/world"

export interface EvictionDesign {
  readonly evict: "tinylfu" | "lfu" | "lru" | "fifo" | "random"
}

/** The entries of a cache with a fixed capacity. */
export class BoundedCache {
  readonly #capacity: number
  readonly #policy: EvictionPolicy
  /** The request frequencies that TinyLFU compares. */
  readonly #frequencies: FrequencySketch | undefined
  /** The value of each entry, by key. */
  readonly #values: (number | undefined)[] = []

  constructor(design: EvictionDesign, capacity: number, random: () => number) {
    this.#capacity = capacity
    // TinyLFU is an admission filter in front of another policy.
    this.#policy = policies[design.evict === "tinylfu" ? "lru" : design.evict](random)
    this.#frequencies = design.evict === "tinylfu" ? new FrequencySketch(capacity) : undefined
  }

  get size(): number {
    return this.#policy.size
  }

  /** Whether a key is cached. Unlike `get`, this does not count as an access. */
  has(key: number): boolean {
    return this.#values[key] !== undefined
  }

  /** The cached value of a key, or undefined on a miss. */
  get(key: number): number | undefined {
    this.#frequencies?.increment(key)
    if (this.#policy.has(key)) this.#policy.touch(key)
    return this.#values[key]
  }

  /** Offers a value after a miss. The policy decides whether the cache admits it. Returns the key that it evicts, if any. */
  fill(key: number, value: number): number | undefined {
    let victim: number | undefined
    if (this.size >= this.#capacity) {
      victim = this.#policy.victim()
      if (victim === undefined || !this.#admits(key, victim)) return undefined
      this.#evict(victim)
    }
    this.#policy.add(key)
    this.#store(key, value)
    return victim
  }

  /** TinyLFU admits a new key only if it was requested more often than the entry that it would replace. */
  #admits(key: number, victim: number): boolean {
    return this.#frequencies === undefined || this.#frequencies.estimate(key) > this.#frequencies.estimate(victim)
  }

  #store(key: number, value: number): void {
    // V8 turns an array with large gaps into a hash table, which is slower.
    while (this.#values.length <= key) this.#values.push(undefined)
    this.#values[key] = value
  }

  #evict(key: number): void {
    this.#policy.delete(key)
    this.#values[key] = undefined
  }
}

/** An eviction policy tracks the cached keys, and chooses the next one to evict. */
interface EvictionPolicy {
  readonly size: number
  readonly has: (key: number) => boolean
  /** Adds a key that is not in the cache. */
  readonly add: (key: number) => void
  /** Records a cache hit. */
  readonly touch: (key: number) => void
  readonly delete: (key: number) => void
  /** The key to evict next. */
  readonly victim: () => number | undefined
}

/** Marks a key that is not in the list. */
const absent = -1

/**
 * `evict=lru`, `evict=fifo`: a circular doubly linked list of keys (integers from 0), oldest first. A Set keeps the same
 * order, but V8 scans past its deleted entries to find the first one, which is slow in a full cache.
 */
class LinkedList implements EvictionPolicy {
  /** The links of a key are at index key + 1. Index 0 is the sentinel that joins both ends. */
  readonly #next: number[] = [0]
  readonly #previous: number[] = [0]
  readonly #movesOnHit: boolean
  #size = 0

  /** With `movesOnHit`, a cache hit moves the key to the end (LRU). Without it, keys stay in insertion order (FIFO). */
  constructor({ movesOnHit }: { readonly movesOnHit: boolean }) {
    this.#movesOnHit = movesOnHit
  }

  get size(): number {
    return this.#size
  }

  has(key: number): boolean {
    return key + 1 < this.#next.length && this.#next[key + 1] !== absent
  }

  add(key: number): void {
    const index = key + 1
    while (this.#next.length <= index) {
      this.#next.push(absent)
      this.#previous.push(absent)
    }
    this.#link(this.#previous[0] as number, index)
    this.#link(index, 0)
    this.#size++
  }

  touch(key: number): void {
    if (!this.#movesOnHit) return
    this.delete(key)
    this.add(key)
  }

  delete(key: number): void {
    if (!this.has(key)) return
    const index = key + 1
    this.#link(this.#previous[index] as number, this.#next[index] as number)
    this.#next[index] = absent
    this.#size--
  }

  victim(): number | undefined {
    return this.#size === 0 ? undefined : (this.#next[0] as number) - 1
  }

  #link(first: number, second: number): void {
    this.#next[first] = second
    this.#previous[second] = first
  }
}

/** `evict=lfu`: the victim is the key with the fewest hits. Among keys with equal hits, it is the least recently used. */
class Lfu implements EvictionPolicy {
  readonly #keysByHits = new Map<number, Set<number>>()
  readonly #hitsByKey = new Map<number, number>()
  #minHits = 0

  get size(): number {
    return this.#hitsByKey.size
  }

  has(key: number): boolean {
    return this.#hitsByKey.has(key)
  }

  add(key: number, hits = 0): void {
    this.#hitsByKey.set(key, hits)
    const keys = this.#keysByHits.get(hits)
    if (keys === undefined) this.#keysByHits.set(hits, new Set([key]))
    else keys.add(key)
    this.#minHits = Math.min(this.#minHits, hits)
  }

  touch(key: number): void {
    const hits = (this.#hitsByKey.get(key) ?? 0) + 1
    this.delete(key)
    this.add(key, hits)
  }

  delete(key: number): void {
    this.#keysByHits.get(this.#hitsByKey.get(key) ?? 0)?.delete(key)
    this.#hitsByKey.delete(key)
  }

  victim(): number | undefined {
    if (this.#hitsByKey.size === 0) return undefined
    while (!this.#keysByHits.get(this.#minHits)?.size) this.#minHits++
    return this.#keysByHits.get(this.#minHits)?.values().next().value
  }
}

/** `evict=random`: every key is equally likely to be evicted. */
class RandomEviction implements EvictionPolicy {
  readonly #keys: number[] = []
  readonly #indexes = new Map<number, number>()
  readonly #random: () => number

  constructor(random: () => number) {
    this.#random = random
  }

  get size(): number {
    return this.#keys.length
  }

  has(key: number): boolean {
    return this.#indexes.has(key)
  }

  add(key: number): void {
    this.#indexes.set(key, this.#keys.push(key) - 1)
  }

  touch(): void {}

  /** Removes a key in O(1) by moving the last key into its slot. */
  delete(key: number): void {
    const index = this.#indexes.get(key)
    if (index === undefined) return
    const last = this.#keys.pop() as number
    if (last !== key) {
      this.#keys[index] = last
      this.#indexes.set(last, index)
    }
    this.#indexes.delete(key)
  }

  victim(): number | undefined {
    return this.#keys[Math.floor(this.#random() * this.#keys.length)]
  }
}

/** The eviction policies by name. `random` returns a random number in [0, 1). */
export const policies = {
  lru: () => new LinkedList({ movesOnHit: true }),
  lfu: () => new Lfu(),
  fifo: () => new LinkedList({ movesOnHit: false }),
  random: (random) => new RandomEviction(random),
} satisfies Readonly<Record<string, (random: () => number) => EvictionPolicy>>

/** The number of rows of the sketch. Each has its own hash function. */
const depth = 4
/** Counters per row, for each entry of the cache's capacity. */
const width = 4
/** The counters are halved when the request count reaches this multiple of the cache's capacity. */
const agingPeriod = 10

/**
 * Estimates how often each key was requested recently: a count-min sketch (Cormode and Muthukrishnan, 2005) with the
 * periodic halving of TinyLFU.
 */
export class FrequencySketch {
  /** The counters, in row-major order. */
  readonly #counts: Uint8ClampedArray
  readonly #capacity: number
  #requests = 0

  constructor(capacity: number) {
    this.#capacity = capacity
    this.#counts = new Uint8ClampedArray(depth * width * capacity)
  }

  /** The estimated frequency of a key. Hash collisions can make it too high, but never too low. */
  estimate(key: number): number {
    let min = Number.POSITIVE_INFINITY
    for (let row = 0; row < depth; row++) min = Math.min(min, this.#counts[this.#indexOf(key, row)] as number)
    return min
  }

  increment(key: number): void {
    for (let row = 0; row < depth; row++) (this.#counts[this.#indexOf(key, row)] as number)++
    if (++this.#requests < agingPeriod * this.#capacity) return
    // An indexed loop, because `entries()` allocates a pair for each counter.
    const counts = this.#counts
    for (let index = 0; index < counts.length; index++) counts[index] = (counts[index] as number) >> 1
    this.#requests >>= 1
  }

  #indexOf(key: number, row: number): number {
    const length = width * this.#capacity
    return row * length + ((hashPair(row, key) >>> 0) % length)
  }
}
