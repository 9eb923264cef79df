/** The entries of a cache with a fixed capacity, an eviction policy and pinned keys. */
import { type Order, orders } from "./policies.ts"
import { Sketch } from "./sketch.ts"

export type Policy = keyof typeof orders | "tinylfu"

export class Slots {
  readonly #room: number
  readonly #order: Order
  /** Request frequencies for TinyLFU admission: a new key replaces an entry only if it is requested more often. */
  readonly #uses: Sketch | undefined
  /** Keys that are never evicted. */
  readonly #pinned = new Set<number>()
  /** The value of each entry, by key. */
  readonly #values: (number | undefined)[] = []

  constructor(policy: Policy, room: number, draw: () => number) {
    this.#room = room
    this.#order = orders[policy === "tinylfu" ? "lru" : policy](draw)
    this.#uses = policy === "tinylfu" ? new Sketch(room) : undefined
  }

  get size(): number {
    return this.#pinned.size + this.#order.size
  }

  /** The cached value of a key, or undefined on a miss. */
  get(key: number): number | undefined {
    this.#uses?.add(key)
    if (this.#order.has(key)) this.#order.touch(key)
    return this.#values[key]
  }

  /** Offers a value after a miss. The policy decides whether the cache admits it, and which entry it evicts. */
  fill(key: number, value: number): void {
    if (this.size >= this.#room) {
      const next = this.#order.next()
      if (next === undefined || (this.#uses && this.#uses.of(next) >= this.#uses.of(key))) return
      this.#evict(next)
    }
    this.#order.add(key)
    this.#store(key, value)
  }

  pin(key: number, value: number): void {
    this.#order.delete(key)
    this.#pinned.add(key)
    this.#store(key, value)
    const next = this.size > this.#room ? this.#order.next() : undefined
    if (next !== undefined) this.#evict(next)
  }

  #store(key: number, value: number): void {
    // V8 turns an array with large gaps into a hash table, which is slower.
    while (this.#values.length <= key) this.#values.push(undefined)
    this.#values[key] = value
  }

  #evict(key: number): void {
    this.#order.delete(key)
    this.#values[key] = undefined
  }
}
