/** The client of the store. It knows the ring, and sends each request to an owner of the key. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { type ClientHandlers, client, Refused, record } from "#simulator/kit"
import { timing } from "./config.ts"
import type { Context } from "./designs.ts"
import { preferenceLists } from "./dynamo.ts"
import { Writing } from "./facts.ts"
import { type Calls, NodeRpcs } from "./messages.ts"
import { valuesOf } from "./versions.ts"

/** A request on a connection arrives at most once. A duplicate of a write would get its own dot, and become a sibling. */
const coordinator = (node: string, ordered = false) => client(NodeRpcs, node, { timeout: timing.client, ordered })

export const clientProgram = ({ index, nodes, parameters }: Context): ClientHandlers<RpcGroup.Rpcs<typeof Calls>> => {
  const preferenceList = preferenceLists(nodes.replica)
  let lastValue = index + 1 - parameters.clients

  /** Values are Lamport timestamps: each client has its own multiples, and exceeds every value that it has read. */
  const nextValue = (seen: readonly number[]): number => {
    do lastValue += parameters.clients
    while (seen.some((value) => value >= lastValue))
    return lastValue
  }

  /** Tries each owner as the coordinator, and returns the first that reaches a quorum. */
  const read = Effect.fnUntraced(function* (key: string, via: number) {
    const owners = preferenceList(key).slice(0, parameters.n)
    const first = via % owners.length
    let hasResponse = false
    for (const owner of [...owners.slice(first), ...owners.slice(0, first)]) {
      const result = yield* Effect.result(coordinator(owner).read({ key }))
      if (Result.isSuccess(result)) return { owner, row: result.success }
      hasResponse ||= result.failure._tag === "Unknown"
    }
    return yield* new Refused({ reason: hasResponse ? "no coordinator reached a quorum" : "no coordinator responded" })
  })

  /** Reads a key, and replaces all its siblings. The write is not retried, because a retry would be a duplicate. */
  const replace = Effect.fnUntraced(function* <Value extends number | null>(
    { key, via, writeVia }: { readonly key: string; readonly via: number; readonly writeVia?: number },
    choose: (seen: readonly number[]) => Value,
  ) {
    const { owner, row } = yield* read(key, via)
    const value = choose(valuesOf(row))
    yield* record(Writing, { key, value, replaces: valuesOf(row) })
    const writer = writeVia === undefined ? owner : (preferenceList(key)[writeVia % parameters.n] as string)
    yield* coordinator(writer, true).write({ key, context: row.vector, value })
    return value
  })

  return {
    get: ({ key, via }) => Effect.map(read(key, via), ({ row }) => valuesOf(row)),
    put: (call) => replace(call, nextValue),
    delete: (call) => Effect.asVoid(replace(call, () => null)),
  }
}
