/** The calls of clients, the requests between nodes, and the files on a node's disk. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { durable, intBelow, memory, orName, table, Unknown, withDefault } from "#simulator/kit"
import { Row, VersionVector } from "./versions.ts"

const key = Schema.String
const node = Schema.String
const Numbers = Schema.Array(Schema.Int)

/**
 * With only 2 keys, writes conflict often. `via` is the index of the owner that the client tries first as the
 * coordinator, unless it has been silent.
 */
const target = { key: orName(Schema.Literals(["x", "y"])), via: withDefault(intBelow("n"), 0) }

/**
 * A change reads the key first. With `writeVia`, the client then moves to that owner, which may lack what the client
 * has read.
 */
const change = { ...target, writeVia: Schema.optionalKey(intBelow("n")) }

/** `get` returns all siblings. `put` chooses a unique value, and returns it. */
export const Calls = RpcGroup.make(
  Rpc.make("get", { payload: target, success: Numbers }),
  Rpc.make("put", { payload: change, success: Schema.Int }),
  Rpc.make("delete", { payload: change }),
)

/** A write replaces the siblings that `context` covers. The value null is a delete. */
const Write = Schema.Struct({ key, context: VersionVector, value: Schema.NullOr(Schema.Int) })
export type Write = typeof Write.Type

/** A row that a stand-in keeps for an unreachable owner. */
export const Hint = Schema.Struct({ owner: node, key, row: Row })
export type Hint = typeof Hint.Type

export const Status = Schema.Literals(["alive", "suspect", "dead"])

/** What a node believes about a member. Only the member itself increments its incarnation. */
const Rumour = Schema.Struct({ member: node, status: Status, incarnation: Schema.Int })
export type Rumour = typeof Rumour.Type
export const Gossip = Schema.Struct({ rumours: Schema.Array(Rumour) })
export type Gossip = typeof Gossip.Type

/** The hashes of some positions in a Merkle tree, and the number of writes that the sender has coordinated. */
export const Hashes = Schema.Struct({ hashes: Numbers, counter: Schema.Int })
export type Hashes = typeof Hashes.Type

export const Differences = Schema.Struct({ rows: Schema.Record(key, Row) })
export type Differences = typeof Differences.Type

export const NodeRpcs = RpcGroup.make(
  // From a client to a coordinator
  Rpc.make("read", { payload: { key }, success: Row, error: Unknown }),
  Rpc.make("write", { payload: Write, error: Unknown }),
  // From a coordinator to a replica
  Rpc.make("fetch", { payload: { key }, success: Row }),
  Rpc.make("store", { payload: { key, row: Row } }),
  Rpc.make("hint", { payload: Hint }),
  // Anti-entropy
  Rpc.make("compare", { payload: { positions: Numbers }, success: Hashes }),
  Rpc.make("pull", { payload: { leaves: Numbers, hashes: Schema.Record(key, Schema.Int) }, success: Differences }),
  // Membership. `origin` is the node on whose behalf a ping is sent.
  Rpc.make("ping", { payload: { origin: node, target: node, ...Gossip.fields }, success: Gossip }),
  Rpc.make("probe", { payload: { target: node, ...Gossip.fields }, success: Gossip }),
)

/** The rows that a node owns, by key. Null marks a row that was removed. */
export const RowsFile = table("/rows", Schema.NullOr(Row), key)
/** The hints that a node keeps, by owner and key. A delivered hint has an empty row. */
export const HintsFile = table("/hints", Hint, Schema.String)
/** The summary of the tombstones that a node has collected. */
export const HorizonFile = durable<VersionVector>("/horizon", VersionVector, {})
/** The counters of other nodes that the next horizon will include. */
export const Synced = memory<string, number, number>("synced")

/** Whether a request repeats by design: a probe of the failure detector, or a comparison of Merkle trees. */
export const isPeriodic = ({ _tag }: { readonly _tag: string }): boolean =>
  _tag === "ping" || _tag === "probe" || _tag === "compare"
