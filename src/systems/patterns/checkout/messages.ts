/** The RPCs and durable state of the shop and its services. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { journal, stored, table, Unknown } from "#simulator/kit"

/** The consumer group for orders, and the lease (visibility timeout) of a message in milliseconds. */
export const ordersGroup = "orders"
export const leaseDuration = 400

/** Which step of an order is declined; "" for none. */
const declines = Schema.Literals(["", "charge", "ship"])
export type DeclinedStep = typeof declines.Type

export const ShopApi = RpcGroup.make(Rpc.make("order", { payload: { id: Schema.String, declines }, error: Unknown }))

/** The shop's table of orders. With an outbox, `isPending` marks a row whose event is not published yet. */
export const Order = Schema.Struct({ declines, isPending: Schema.Boolean })
export const Orders = table("/orders", Order, Schema.String)
export const rows = stored(Orders).map(({ key }) => key)

/** The steps of an order, their compensations, a direct payment, and the rejection of an order that is out of stock. */
const kind = Schema.Literals(["reserve", "charge", "ship", "notify", "release", "refund", "pay", "decline"])
export type StepKind = typeof kind.Type

/** `key` is the idempotency key: a repeated request takes effect once. */
const step = { kind, key: Schema.String, op: Schema.String }
export const Step = Schema.Struct(step)
export type Step = typeof Step.Type
export const Steps = journal("/steps", Step)

/** The service declined the step. */
export class Declined extends Schema.TaggedError<Declined>()("Declined", {}) {}

/** A customer treats a payment as failed. */
export const PaymentAbandoned = Schema.TaggedStruct("PaymentAbandoned", { op: Schema.String })

/** Lists every step that the services have done for orders and payments, oldest first. */
const statement = Rpc.make("statement", { success: Schema.Array(Schema.Struct({ kind, op: Schema.String })) })

export const ServicesApi = RpcGroup.make(Rpc.make("do", { payload: { ...step, declines }, error: Declined }), statement)

/** The calls of clients. */
export const CustomerApi = RpcGroup.make(Rpc.make("order", { payload: { declines } }), Rpc.make("pay"), statement)
