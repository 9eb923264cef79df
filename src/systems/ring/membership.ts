/** How a user and a search choose the shards that join or leave. */
import { facts, type Membership, Refused } from "#simulator/kit"
import { namesIn, shardNames, shardSetOf } from "./algorithm/config.ts"
import { Published } from "./algorithm/facts.ts"
import { sequentialPlacements } from "./algorithm/host.ts"
import type { ShardSet } from "./algorithm/messages.ts"
import { routingLayout } from "./algorithm/router.ts"

type Resize = { readonly _tag: "resize" } & ShardSet

export const membership: Membership<Resize, "shards" | "spare"> = {
  noun: "shard",
  candidates: ({ shards, spare }) => shardNames(shards + spare),
  changes: facts(Published).map(({ map }) => ({ version: map.epoch, members: namesIn(routingLayout(map)) })),
  changeTo: (members, _, design) => {
    // The cluster does not have this choice.
    const { placement = "ring" } = "placement" in design ? design : {}
    if (members.length === 0)
      return new Refused({ reason: "The last shard cannot leave, because its keys would have no owner." })
    const target = shardSetOf(members)
    return target.without !== undefined && placement in sequentialPlacements
      ? new Refused({ reason: `Only the last shard can change: ${sequentialPlacements[placement]}.` })
      : { _tag: "resize", ...target }
  },
}

/** In a quarter of a storm's inputs, each resize leaves out one of its shards. Shards then also join and leave in one change. */
export const withAnyShardLeaving = <
  Input extends {
    readonly seed: number
    readonly operations: readonly { readonly at: number; readonly call: unknown }[]
  },
>(
  input: Input,
): Input => {
  if (input.seed % 4 !== 1) return input
  const operations = input.operations.map((operation) => {
    const { _tag, shards } = operation.call as Resize
    if (_tag !== "resize" || shards < 2) return operation
    const leaving = (operation.at + (input.seed >>> 2)) % (shards - 1)
    return { ...operation, call: { _tag, ...shardSetOf(shardNames(shards).toSpliced(leaving, 1)) } }
  })
  return { ...input, operations }
}
