/** What clients ask for, and what shards and coordinators ask each other. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { below, type Client, NotLeader, Refused } from "#kit"
import { ShardMap } from "./map.ts"
import { Change, Content, Row, Version } from "./row.ts"

const epoch = Schema.Int
const key = Schema.String
const count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

const Known = Schema.Array(Schema.Struct({ key, version: Version }))

/** A key with its value and the version of that value. The text is null if the key was never written. */
const Read = Schema.Struct({ key, version: Version, text: Schema.NullOr(Schema.String) })
export type Read = typeof Read.Type
const Reads = Schema.Array(Read)

// Clients

/** Ordinals: which key, which person. */
const nthKey = below("keys")
const person = below("people")

/** All keys that there are, page by page, and the shards that are missing from it. */
const Pages = Schema.Struct({ pages: Schema.Array(Reads), missing: Schema.Array(Schema.String) })
export type Pages = typeof Pages.Type

const Post = Schema.Struct({ author: Schema.Int, nth: Schema.Int })

/** In a crowd, the first user and every 15th after that like a key instead of reading it. */
export const usersPerLike = 15

export const Store = RpcGroup.make(
  /** Writes the operation's own id, so no two texts are alike. */
  Rpc.make("put", { payload: { key: nthKey }, success: Schema.Struct({ key, wrote: Version }) }),
  Rpc.make("get", {
    payload: { key: nthKey },
    success: Schema.Struct({ key, saw: Version, text: Schema.NullOr(Schema.String) }),
  }),
  /** An operator wants so many shards from now on, and is told in which epoch that was announced. */
  Rpc.make("resize", { payload: { shards: count }, success: epoch }),
  /** An operator gives a key a shard apart, or back to the others. Null where nobody but this client's router knows of it. */
  Rpc.make("route", { payload: { key: nthKey, apart: Schema.Boolean }, success: Schema.NullOr(epoch) }),
  /** An operator wants all rows to be written in the next format. */
  Rpc.make("migrate", { success: epoch }),
  Rpc.make("transfer", {
    payload: { from: person, to: person, amount: count },
    success: Schema.Literals(["committed", "aborted"]),
  }),
  /** The balance of every account. */
  Rpc.make("audit", { success: Schema.Array(Schema.Int) }),
  Rpc.make("scan", { success: Pages }),
  /** All keys, so many a page. */
  Rpc.make("list", { payload: { size: Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)) }, success: Pages }),
  /** Posts the id of the operation, as `put` does. */
  Rpc.make("post", { payload: { author: person }, success: Post }),
  Rpc.make("feed", {
    payload: { reader: person },
    success: Schema.Array(Schema.Struct({ ...Post.fields, text: Schema.String })),
  }),
  /** So many people within so many milliseconds; `hot` percent want the first key, or Zipf's law says what they want. */
  Rpc.make("crowd", {
    payload: { people: count, hot: count, millis: count },
    // Equal reads are listed once.
    success: Schema.Struct({ served: count, reads: Reads }),
  }),
)

// Shards

/** The request was routed by an old map: here is a newer one. */
export class WrongShard extends Schema.TaggedError<WrongShard>()("WrongShard", { map: ShardMap }) {}
/** This shard does not know that epoch yet, or cannot say yet. */
export class RetryLater extends Schema.TaggedError<RetryLater>()("RetryLater", {}) {}
export const retryLater: Effect.Effect<never, RetryLater> = Effect.fail(new RetryLater())

const errors = Schema.Union([NotLeader, WrongShard, RetryLater])

/** A row in the format in which it is written; null where there is none. */
export const Found = Schema.Struct({ version: Version, format: Schema.Int, content: Schema.NullOr(Content) })
export type Found = typeof Found.Type

export const Shard = RpcGroup.make(
  // For clients, whose routers go by the map of an epoch

  /** Changes a row, and returns the version that it wrote. Source and number make a retry harmless. */
  Rpc.make("update", {
    payload: { key, epoch, source: Schema.String, nth: Schema.Int, change: Change },
    success: Version,
    error: Schema.Union([...errors.members, Refused]),
  }),
  Rpc.make("read", { payload: { key, epoch }, success: Found, error: errors }),
  /** So many plain keys behind one, in order, after passing some over; a limit of 0 asks for all. */
  Rpc.make("range", {
    payload: { epoch, after: key, skip: Schema.Int, limit: Schema.Int },
    success: Reads,
    error: errors,
  }),

  // For the shards whose keys it will own

  Rpc.make("take", { payload: { epoch, rows: Schema.Array(Schema.Struct({ key, row: Row })) }, error: errors }),
  /** Which of these rows are missing here, or older? */
  Rpc.make("compare", { payload: { epoch, held: Known }, success: Schema.Array(key), error: errors }),

  // For the coordinator: each is asked for again until it is done, on disk

  /** Go by this map from now on. */
  Rpc.make("adopt", { payload: { map: ShardMap }, error: errors }),
  /** Copy, verify, drop what moves in this epoch. */
  Rpc.make("copy", { payload: { epoch }, error: errors }),
  Rpc.make("verify", { payload: { epoch }, error: errors }),
  Rpc.make("drop", { payload: { epoch }, error: errors }),
  /** Bring all rows to this format. */
  Rpc.make("convert", { payload: { format: Schema.Int }, error: errors }),
)
/** The key that a message asks a shard for on behalf of a client, or "all keys"; undefined if it does not. */
export const keyOf = (message: unknown): string | undefined => {
  const { _tag: tag, payload } = message as { readonly _tag?: string; readonly payload?: { readonly key: string } }
  if (tag === "range") return "all keys"
  return tag === "update" || tag === "read" ? payload?.key : undefined
}
export type ShardClient = Client<RpcGroup.Rpcs<typeof Shard>>

// Coordinators

/** A change of the map that an operator asks for. */
export const Reconfiguration = Schema.Union([
  Schema.TaggedStruct("resize", { shards: Schema.Int }),
  Schema.TaggedStruct("route", { key, apart: Schema.Boolean }),
  Schema.TaggedStruct("migrate", {}),
])
export type Reconfiguration = typeof Reconfiguration.Type

export const Coordinator = RpcGroup.make(
  Rpc.make("map", { success: ShardMap, error: NotLeader }),
  /** `request` names the change: asked for again, it is there once. The answer is the epoch in which it is announced. */
  Rpc.make("reconfigure", {
    payload: { request: Schema.String, change: Reconfiguration },
    success: epoch,
    error: Schema.Union([NotLeader, Refused]),
  }),
)
