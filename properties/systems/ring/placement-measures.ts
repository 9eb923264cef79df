/** Measures by which the tests compare placements. */
import { type HashRing, type Placement, ringSize } from "../../../src/systems/ring/algorithm/placement/index.ts"

const add = (counts: Map<string, number>, node: string, amount = 1): void => {
  counts.set(node, (counts.get(node) ?? 0) + amount)
}

/** How many keys change their owner, and how many each node gives and takes. A node that does neither is not listed. */
export const movement = (before: Placement, after: Placement, keys: readonly string[]) => {
  const given = new Map<string, number>()
  const taken = new Map<string, number>()
  const moving = keys.filter((key) => before.owner(key) !== after.owner(key))
  for (const key of moving) {
    add(given, before.owner(key))
    add(taken, after.owner(key))
  }
  return { moved: moving.length, given, taken }
}

/** The fraction of the ring that each node owns. */
export const shares = ({ nodes, vnodes }: HashRing): ReadonlyMap<string, number> => {
  const fractions = new Map(nodes.map((node) => [node, 0]))
  let previous = (vnodes.at(-1)?.position ?? 0) - ringSize
  for (const { position, node } of vnodes) {
    add(fractions, node, (position - previous) / ringSize)
    previous = position
  }
  return fractions
}
