/**
 * A Merkle tree over the hashes of keys (Merkle 1987, "A Digital Signature Based on a Conventional Encryption Function").
 *
 * Each key belongs to one leaf, and each inner position has the hash of its children. If 2 trees agree at a position, they agree on
 * all keys below it. Positions are numbered level by level, from the root 0.
 */
import { assert } from "#simulator/kit"
import { hashPair, hashText } from "#simulator/world"

const fanOut = 4
const depth = 4
const leafCount = fanOut ** depth
const firstLeaf = (leafCount - 1) / (fanOut - 1)

export const root = 0
export const allLeaves: readonly number[] = Array.from({ length: leafCount }, (_, nth) => firstLeaf + nth)

export const isLeaf = (position: number): boolean => position >= firstLeaf

export const childrenOf = (position: number): readonly number[] =>
  Array.from({ length: fanOut }, (_, nth) => position * fanOut + 1 + nth)

export class MerkleTree {
  /** The hash at each position. It is 0 for a subtree without keys. */
  readonly #hashes = new Int32Array(firstLeaf + leafCount)
  /** The hash of each key, by leaf. */
  readonly #leaves = new Map<number, Map<string, number>>()

  hashAt(position: number): number {
    const hash = this.#hashes[position]
    assert(hash !== undefined, "the trees of all nodes have the same positions")
    return hash
  }

  /** The keys in some leaves, with their hashes. */
  keysIn(leaves: readonly number[]): Readonly<Record<string, number>> {
    return Object.fromEntries(leaves.flatMap((leaf) => [...(this.#leaves.get(leaf) ?? [])]))
  }

  /** Sets the hash of a key, or removes the key if that is 0. Only the path from its leaf to the root changes. */
  set(key: string, hash: number): void {
    let position = firstLeaf + ((hashText(key) >>> 0) % leafCount)
    const keys = this.#leaves.get(position) ?? new Map<string, number>()
    this.#leaves.set(position, keys)
    // A leaf combines its keys with XOR, so that their order does not matter.
    this.#hashes[position] = this.hashAt(position) ^ (keys.get(key) ?? 0) ^ hash
    if (hash === 0) keys.delete(key)
    else keys.set(key, hash)
    while (position !== root) {
      position = Math.floor((position - 1) / fanOut)
      let combined = 0
      for (let child = 1; child <= fanOut; child++)
        combined = hashPair(combined, this.hashAt(position * fanOut + child))
      this.#hashes[position] = combined
    }
  }
}
