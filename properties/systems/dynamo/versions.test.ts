/** Tests dotted version vectors against explicit causal histories, and the Merkle tree against a comparison of all keys. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { add, emptyRow, merge, type Row, remove, valuesOf } from "../../../src/systems/dynamo/algorithm/versions.ts"
import { allLeaves, childrenOf, isLeaf, MerkleTree, root } from "../../../src/systems/dynamo/extensions/merkle-tree.ts"

/** A row, and its model: the sets of all writes that it has received, and of those that are replaced. */
interface Modelled {
  readonly row: Row
  readonly written: ReadonlySet<number>
  readonly replaced: ReadonlySet<number>
}

const empty: Modelled = { row: emptyRow, written: new Set(), replaced: new Set() }
const united = (one: ReadonlySet<number>, other: Iterable<number>) => new Set([...one, ...other])

it("the siblings of a row are exactly the writes that it has received and that no client has replaced", async () => {
  // `source` is any earlier state of any replica, so messages and contexts can be arbitrarily old.
  const step = fc.record({ kind: fc.constantFrom("put", "delete", "receive"), at: fc.nat(2), source: fc.nat() })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: "max" }), (steps) => {
      const [replicas, states] = [[empty, empty, empty], [empty]]
      for (const [nth, { kind, at, source }] of steps.entries()) {
        const [own = empty, other = empty] = [replicas[at], states[source % states.length]]
        const rest = kind === "receive" ? merge(own.row, other.row) : remove(own.row, other.row.vector)
        const next = {
          row: kind === "put" ? add(rest, { value: nth, node: `n${at}`, counter: nth + 1 }) : rest,
          written: united(own.written, [...other.written, ...(kind === "put" ? [nth] : [])]),
          replaced: united(own.replaced, kind === "receive" ? other.replaced : other.written),
        }
        const expected = [...next.written].filter((value) => !next.replaced.has(value))
        expect(valuesOf(next.row)).toEqual(expected.sort((a, b) => a - b))
        replicas[at] = next
        states.push(next)
      }
    }),
    { seed: 1, numRuns: 100 },
  )
})

it("a descent into differing hashes reaches every key on which 2 Merkle trees differ, and no leaf without one", async () => {
  const changes = fc.array(fc.tuple(fc.nat(40), fc.constantFrom(0, 0x1234_5678, -0x0bad_cafe)), {
    size: "max",
    maxLength: 60,
  })
  const treeOf = (all: readonly (readonly [number, number])[]) => {
    const tree = new MerkleTree()
    for (const [key, hash] of all) tree.set(`k${key}`, Math.imul(hash, 2 * key + 1))
    return tree
  }
  await fc.assert(
    fc.property(changes, changes, (shared, further) => {
      const [one, other] = [treeOf(shared), treeOf([...shared, ...further])]
      const descend = (position: number): readonly number[] => {
        if (one.hashAt(position) === other.hashAt(position)) return []
        return isLeaf(position) ? [position] : childrenOf(position).flatMap(descend)
      }
      const keysOf = (tree: MerkleTree, leaf: number) => `${Object.entries(tree.keysIn([leaf])).sort()}`
      expect(descend(root)).toEqual(allLeaves.filter((leaf) => keysOf(one, leaf) !== keysOf(other, leaf)))
    }),
    { seed: 1, numRuns: 40 },
  )
})
