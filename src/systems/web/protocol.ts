/** What is asked of a web server and its database, and what the server tells of its work. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Cohorts, Refused } from "#kit"
import { Receipt } from "./orders.ts"

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))
/** Each part keeps a worker busy for so many milliseconds. */
const report = { parts: between(1, 500), millis: between(500, 10_000) }

/** How many jobs the pool of workers runs or holds in its queue, after it has taken a report. */
const Queued = Schema.Struct({ jobs: Schema.Int })

/** What people ask. */
export const Site = RpcGroup.make(
  /** A static page, which needs no database. Each call requests a different path, and the page names that path. */
  Rpc.make("page", { success: Schema.String }),
  Rpc.make("buy", { success: Receipt }),
  Rpc.make("report", { payload: report, success: Queued }),
)

export const Server = RpcGroup.make(
  Rpc.make("page", { payload: { path: Schema.String }, success: Schema.String, error: Refused }),
  Rpc.make("buy", { payload: { order: Schema.String }, success: Receipt, error: Refused }),
  Rpc.make("report", { payload: report, success: Queued }),
).merge(Cohorts)

export const Database = RpcGroup.make(
  /** A server says how many connections are at work, and is told how fast each of them is: 1 is full speed. */
  Rpc.make("speed", { payload: { connections: Schema.Int }, success: Schema.Finite }),
  Rpc.make("query", { payload: { order: Schema.String }, success: Receipt }),
)

/** So many requests come at once. */
export const Came = Schema.TaggedStruct("Came", { requests: Schema.Int })
/** Workers have begun with requests that had waited for so many milliseconds at most. */
export const Begun = Schema.TaggedStruct("Begun", { waited: Schema.Finite })
/** A customer gets a worker or gives up, after so many milliseconds, while so many workers are at reports. */
export const Waited = Schema.TaggedStruct("Waited", { for: Schema.String, millis: Schema.Finite, reports: Schema.Int })
/** So many connections were in use at most, and whoever got one had waited for so many milliseconds at most. */
export const CheckedOut = Schema.TaggedStruct("CheckedOut", { busy: Schema.Int, waited: Schema.Finite })
export const Connected = Schema.TaggedStruct("Connected", { order: Schema.String })
export const Returned = Schema.TaggedStruct("Returned", { order: Schema.String })
