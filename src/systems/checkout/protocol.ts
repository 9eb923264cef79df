/** What customers ask of a shop, and what its services keep. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { journal, type Labels, labels, says, stored, table, Unknown } from "#kit"

/** Which step of an order is declined; "" for none. */
const declines = Schema.Literals(["", "charge", "ship"])

export const Shop = RpcGroup.make(Rpc.make("order", { payload: { id: Schema.String, declines }, error: Unknown }))

/** The orders that the shop has written down. Where there is an outbox, a row says whether its event is still to be published. */
const Order = Schema.Struct({ declines, isWaiting: Schema.Boolean })
export const Orders = table("/orders", Order, Schema.String)
export const rows = stored(Orders).map(({ key }) => key)

/** The steps of an order, their compensations, a direct payment, and the rejection of an order that is out of stock. */
const kind = Schema.Literals(["reserve", "charge", "ship", "notify", "release", "refund", "pay", "decline"])
export type Kind = typeof kind.Type

/** `key` names it: what is asked for twice is done once. */
const step = { kind, key: Schema.String, op: Schema.String }
const Step = Schema.Struct(step)
export const Steps = journal("/steps", Step)

/** The service that was asked says no. */
export class Declined extends Schema.TaggedError<Declined>()("Declined", {}) {}

/** A customer takes a payment for failed. */
export const GaveUp = Schema.TaggedStruct("GaveUp", { op: Schema.String })

/** Lists every step that the services have done for orders and payments, oldest first. */
const statement = Rpc.make("statement", { success: Schema.Array(Schema.Struct({ kind, op: Schema.String })) })

export const Services = RpcGroup.make(Rpc.make("do", { payload: { ...step, declines }, error: Declined }), statement)

export const Customer = RpcGroup.make(Rpc.make("order", { payload: { declines } }), Rpc.make("pay"), statement)

export const words: readonly Labels[] = [
  labels(Services, { do: ({ kind, op }) => `${kind} ${op}` }),
  labels(Customer, {}, { statement: (steps) => (steps.length === 1 ? "1 step" : `${steps.length} steps`) }),
  says(Order, ({ isWaiting }) => (isWaiting ? "to be queued" : "written")),
  says(Step, ({ kind, op }) => `${kind} ${op}`),
]
