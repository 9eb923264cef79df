/** The RPCs, facts and durable state of the fleet system. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Cohort, durable, Served } from "#kit"
import { first, Order, Plan, Release, Status } from "./plan.ts"

/** The customer's timeout, in milliseconds. */
export const customerTimeout = 5000

/** The duration of a machine's lease on an image, in milliseconds. */
export const imageLease = 60_000

export class NotServing extends Schema.TaggedError<NotServing>()("NotServing", {}) {}
export class NoSuchColumn extends Schema.TaggedError<NoSuchColumn>()("NoSuchColumn", {}) {}

/** Returns the number of the new release. */
const release = Rpc.make("release", { payload: { failsPercent: Schema.Literals([0, 50]) }, success: Schema.Int })
const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))
const demand = Rpc.make("demand", { payload: { percent: between(10, 90) } })
/** Returns the backlog, which includes the new images. */
const upload = Rpc.make("upload", { payload: { images: between(1, 200) }, success: Schema.Int })
/** The client API: publish a release, change the request rate, or upload images for conversion. */
export const Fleet = RpcGroup.make(release, demand, upload)
export const Orchestrator = RpcGroup.make(release)
export const Users = RpcGroup.make(demand, Rpc.make("measure", { success: Schema.Finite }))
export const Queue = RpcGroup.make(
  upload,
  Rpc.make("length", { success: Schema.Int }),
  /** Leases the next image. `isDone` acknowledges the previous one. */
  Rpc.make("take", { payload: { isDone: Schema.Boolean }, success: Schema.Boolean }),
)
export const Machine = RpcGroup.make(
  Rpc.make("obey", { payload: { order: Schema.NullOr(Order) }, success: Status }),
  /** The response names the release that served the requests, like a version header. */
  Rpc.make("answer", {
    payload: Cohort,
    success: Schema.Struct({ ...Served.fields, release: Schema.Int }),
    error: NotServing,
  }),
)
export const Database = RpcGroup.make(
  Rpc.make("query", { payload: { release: Schema.Int }, error: NoSuchColumn }),
  Rpc.make("contract", { payload: { release: Schema.Int } }),
)

export const Serving = Schema.TaggedStruct("Serving", { release: Release })
/** A server stops on an order, not by a crash. */
export const Stopped = Schema.TaggedStruct("Stopped", {
  why: Order.fields.why,
  /** The request rate when the order was issued, in requests per second. */
  demand: Schema.Finite,
  unanswered: Schema.Int,
})
export const Queried = Schema.TaggedStruct("Queried", { release: Schema.Int, oldest: Schema.Int })
export const Declared = durable("/declared", Release, first)
export const Planned = durable("/plan", Schema.NullOr(Plan), null)
export const Oldest = durable("/oldest", Schema.Int, first.number)
export const Images = durable("/images", Schema.Int, 0)
