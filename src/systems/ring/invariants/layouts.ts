/** What a published layout requires. Routers and shards have their own code for this, which the invariants must not trust. */

import { namesIn } from "../algorithm/config.ts"
import { type PlacementName, placementOf } from "../algorithm/host.ts"
import type { Layout, ShardSet } from "../algorithm/messages.ts"
import type { Placement } from "../algorithm/placement/index.ts"

/** A key belongs to the shard that it hashes to, unless the layout has a route for it. */
export const requiredOwner = (placement: PlacementName, layout: Layout, key: string): string => {
  if (Object.hasOwn(layout.routes, key)) return layout.routes[key] as string
  return placementOf(placement, layout.shards, layout.without).owner(key)
}

/** Those of the shards to which one of the layouts can give keys. */
export const usedAmong = (shards: readonly string[], layouts: readonly Layout[]): readonly string[] => {
  const hashed = layouts.flatMap(namesIn)
  const hasRoute = (shard: string) => layouts.some(({ routes }) => Object.values(routes).includes(shard))
  return shards.filter((shard) => hashed.includes(shard) || hasRoute(shard))
}

/** The shards that join and those that leave between 2 sets. */
export const changeBetween = (before: ShardSet, after: ShardSet) => {
  const [old, next] = [namesIn(before), namesIn(after)]
  const [joining, leaving] = [next.filter((name) => !old.includes(name)), old.filter((name) => !next.includes(name))]
  return { joining, leaving, isEmpty: joining.length + leaving.length === 0 }
}

/** The number of keys on each node, and the ratio of the largest number to the mean. */
export const skew = (placement: Placement, keys: readonly string[]) => {
  const loads = new Map(placement.nodes.map((node) => [node, 0]))
  for (const owner of keys.map((key) => placement.owner(key))) loads.set(owner, (loads.get(owner) ?? 0) + 1)
  return { ratio: keys.length === 0 ? 1 : (Math.max(...loads.values()) * loads.size) / keys.length, loads }
}
