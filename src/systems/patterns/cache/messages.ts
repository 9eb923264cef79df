/** The RPCs, facts and row keys of the cache system. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { intBelow } from "#simulator/kit"

const player = intBelow("players")
const score = Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 9 }))
const Written = Schema.Struct({ wrote: Schema.Int })
/** A miss means that the row came from the database. */
const cache = Schema.Literals(["hit", "miss"])

export const Leaderboard = RpcGroup.make(
  /** Returns the players by rank, as of a database version. */
  Rpc.make("top", { success: Schema.Struct({ players: Schema.Array(Schema.Int), asOf: Schema.Int }) }),
)

/** The client API of a game site. `read` and `wrote` are the version of the row that was read or written. */
export const Site = Leaderboard.add(
  Rpc.make("score", { payload: { player, score }, success: Written }),
  Rpc.make("read", {
    payload: { player },
    success: Schema.Struct({ read: Schema.Int, score: Schema.Int, cache }),
  }),
  Rpc.make("grant", { payload: { player }, success: Written }),
  Rpc.make("revoke", { payload: { player }, success: Written }),
  Rpc.make("enter", { payload: { player }, success: Schema.Struct({ read: Schema.Int, allowed: Schema.Boolean }) }),
)

/** A value and its version. One version counter covers all rows. */
export const Row = Schema.Struct({ value: Schema.Int, version: Schema.Int })
export type Row = typeof Row.Type
export const unwritten: Row = { value: 0, version: 0 }

const key = Schema.String
const change = { key, value: Schema.Int }

export const Server = RpcGroup.make(
  Rpc.make("write", { payload: change, success: Row }),
  /** Reads a row. `minVersion` is the newest version of it that the client has read or written. */
  Rpc.make("fetch", { payload: { key, minVersion: Schema.Int }, success: Schema.Struct({ ...Row.fields, cache }) }),
  /** Another web server has changed the row, so the near cache must drop it. */
  Rpc.make("invalidate", { payload: { key } }),
)

export const Cache = RpcGroup.make(
  Rpc.make("get", { payload: { key }, success: Schema.NullOr(Row) }),
  Rpc.make("set", { payload: { key, row: Row } }),
  /** Invalidates a row. A writer that has already changed the row passes its new version. */
  Rpc.make("delete", { payload: { key, version: Schema.NullOr(Schema.Int) } }),
)

/** The RPCs that both the database and its read replica serve. */
export const Replica = RpcGroup.make(Rpc.make("query", { payload: { key }, success: Row }))
export const Database = Replica.add(
  Rpc.make("save", { payload: change, success: Row }),
  /** The change feed. Returns the rows that changed after version `since`, and the newest version. */
  Rpc.make("changes", {
    payload: { since: Schema.Int },
    success: Schema.Struct({ rows: Schema.Array(Schema.Tuple([key, Row])), asOf: Schema.Int }),
  }),
)

/** A web server starts a database query for a row, or stops waiting for it. */
export const Query = Schema.TaggedStruct("Query", { key, phase: Schema.Literals(["start", "end"]) })
/** A web server returns a row to a client, from this source. */
export const Served = Schema.TaggedStruct("Served", { from: Schema.Literals(["near cache", "cache", "database"]) })

/** The values of a permission. A player may enter until the permission is revoked. */
export const [granted, revoked] = [0, 1]

export const scoreKey = (player: number): string => `score/${player}`
export const permissionKey = (player: number): string => `permission/${player}`
/** The player of a score key, or undefined for any other key. */
export const playerOf = (key: string): number | undefined =>
  key.startsWith("score/") ? Number(key.slice("score/".length)) : undefined
