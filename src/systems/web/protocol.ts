/** The RPCs of the web server and its database, and the facts that the server records. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Cohorts, Refused } from "#kit"
import { Receipt } from "./orders.ts"

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))
/** A report has `parts` jobs, and each occupies a worker for `millis` milliseconds. */
const report = { parts: between(1, 500), millis: between(500, 10_000) }

/** How many jobs the pool of workers runs or holds in its queue, after it has taken a report. */
const Queued = Schema.Struct({ jobs: Schema.Int })

/** The client API. */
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
  /** Reports the number of busy connections, and returns the speed of each, where 1 is full speed. */
  Rpc.make("speed", { payload: { connections: Schema.Int }, success: Schema.Finite }),
  Rpc.make("query", { payload: { order: Schema.String }, success: Receipt }),
)

/** A batch of requests arrives. */
export const Came = Schema.TaggedStruct("Came", { requests: Schema.Int })
/** Workers started on requests. `waited` is their longest queueing delay, in milliseconds. */
export const Begun = Schema.TaggedStruct("Begun", { waited: Schema.Finite })
/** A request got a worker or timed out after `millis` milliseconds, while `reports` workers were running reports. */
export const Waited = Schema.TaggedStruct("Waited", { for: Schema.String, millis: Schema.Finite, reports: Schema.Int })
/** The peak number of connections in use, and the longest wait for one in milliseconds. */
export const CheckedOut = Schema.TaggedStruct("CheckedOut", { busy: Schema.Int, waited: Schema.Finite })
export const Connected = Schema.TaggedStruct("Connected", { order: Schema.String })
export const Returned = Schema.TaggedStruct("Returned", { order: Schema.String })
