/**
 * The eviction policies of article 004 (lines 218 to 227). Each defines the order in which a full cache evicts keys.
 */

export interface Order {
  readonly size: number
  readonly has: (key: number) => boolean
  /** Adds a key that is not in the cache. */
  readonly add: (key: number) => void
  /** Records a cache hit. */
  readonly touch: (key: number) => void
  readonly delete: (key: number) => void
  /** The key to evict next. */
  readonly next: () => number | undefined
}

/** Marks a key that is not in the list. */
const absent = -1

/**
 * A circular doubly linked list of keys (integers from 0), oldest first. A Set keeps the same order, but V8 scans past its deleted
 * entries to find the first one, which is slow in a full cache.
 */
class LinkedList implements Order {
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

  next(): number | undefined {
    return this.#size === 0 ? undefined : (this.#next[0] as number) - 1
  }

  #link(first: number, second: number): void {
    this.#next[first] = second
    this.#previous[second] = first
  }
}

/** LFU: the key with the fewest hits is evicted first. Among keys with equal hits, the least recently used one is. */
class ByHits implements Order {
  readonly #keysWith = new Map<number, Set<number>>()
  readonly #hitsOf = new Map<number, number>()
  #fewest = 0

  get size(): number {
    return this.#hitsOf.size
  }

  has(key: number): boolean {
    return this.#hitsOf.has(key)
  }

  add(key: number, hits = 0): void {
    this.#hitsOf.set(key, hits)
    const keys = this.#keysWith.get(hits)
    if (keys === undefined) this.#keysWith.set(hits, new Set([key]))
    else keys.add(key)
    this.#fewest = Math.min(this.#fewest, hits)
  }

  touch(key: number): void {
    const hits = (this.#hitsOf.get(key) ?? 0) + 1
    this.delete(key)
    this.add(key, hits)
  }

  delete(key: number): void {
    this.#keysWith.get(this.#hitsOf.get(key) ?? 0)?.delete(key)
    this.#hitsOf.delete(key)
  }

  next(): number | undefined {
    if (this.#hitsOf.size === 0) return undefined
    while (!this.#keysWith.get(this.#fewest)?.size) this.#fewest++
    return this.#keysWith.get(this.#fewest)?.values().next().value
  }
}

/** Random eviction. */
class Drawn implements Order {
  readonly #keys: number[] = []
  readonly #places = new Map<number, number>()
  readonly #draw: () => number

  constructor(draw: () => number) {
    this.#draw = draw
  }

  get size(): number {
    return this.#keys.length
  }

  has(key: number): boolean {
    return this.#places.has(key)
  }

  add(key: number): void {
    this.#places.set(key, this.#keys.push(key) - 1)
  }

  touch(): void {}

  /** Removes a key in O(1) by moving the last key into its slot. */
  delete(key: number): void {
    const place = this.#places.get(key)
    if (place === undefined) return
    const last = this.#keys.pop() as number
    if (last !== key) {
      this.#keys[place] = last
      this.#places.set(last, place)
    }
    this.#places.delete(key)
  }

  next(): number | undefined {
    return this.#keys[Math.floor(this.#draw() * this.#keys.length)]
  }
}

/** The eviction policies by name. `draw` returns a random number in [0, 1). */
export const orders = {
  lru: () => new LinkedList({ movesOnHit: true }),
  lfu: () => new ByHits(),
  fifo: () => new LinkedList({ movesOnHit: false }),
  random: (draw) => new Drawn(draw),
} satisfies Readonly<Record<string, (draw: () => number) => Order>>
