/** What the algorithm needs from the node that it runs on. nodes.ts provides it, and so do the golden scripts. */
import type * as Clock from "effect/Clock"
import type * as Effect from "effect/Effect"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { Client, Durable, recorder, Table, Unknown } from "#simulator/kit"
import type { CallTimeout, Network } from "#simulator/world"
import type { Parameters } from "./config.ts"
import type { Hint, NodeRpcs } from "./messages.ts"
import type { Row, VersionVector } from "./versions.ts"

export interface Host {
  readonly id: string
  /** All nodes of the ring, including this one. */
  readonly nodes: readonly string[]
  readonly parameters: Pick<Parameters, "n" | "r" | "w">
  readonly clock: Clock.Clock
  /** The files on the node's disk. A change is durable when it returns. */
  readonly rows: Pick<Table<string, Row | null>, "entries" | "set">
  readonly hints: Pick<Table<string, Hint>, "entries" | "update">
  readonly horizon: Pick<Durable<VersionVector>, "value" | "set">
  /** In memory: for each other node, its counter at the start of the last complete round of anti-entropy. */
  readonly synced: Map<string, number>
  /** The RPC client of another node. It does not retry. */
  peer(node: string): Client<RpcGroup.Rpcs<typeof NodeRpcs>>
  readonly record: Effect.Success<typeof recorder>
}

/** Work that needs other nodes, and fails if they do not respond: as an Effect, and as the body of one. */
export type Remote<A> = Effect.Effect<A, CallTimeout | Unknown, Network>
export type Steps<A> = Effect.gen.Return<A, CallTimeout | Unknown, Network>

/** The node's monotonic clock in milliseconds. Unlike the wall clock, it never jumps. */
export const uptimeOf = ({ clock }: Host): number => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000

/** The nodes after this one in a fixed cycle. Nodes that visit their lists in step visit different nodes. */
export const othersOf = ({ id, nodes }: Host): readonly string[] => {
  const index = nodes.indexOf(id)
  return [...nodes.slice(index + 1), ...nodes.slice(0, index)]
}
