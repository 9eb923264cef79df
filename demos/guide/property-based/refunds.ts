/** A shop whose server chooses the ids of orders. A refund needs such an id, so it refers to an earlier response. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, Storage, serve } from "snowglobe"

const Orders = RpcGroup.make(
  Rpc.make("create", { success: Schema.String }),
  Rpc.make("refund", { payload: { order: Schema.String }, success: Schema.Int }),
)

/** The number of times that each order was refunded. */
const Refunds = Storage.table("/refunds", Schema.Int, Schema.String)

const server = (maxRefunds: number) =>
  serve(
    Orders,
    Effect.map(Refunds, (refunds) => ({
      create: () => {
        const order = crypto.randomUUID()
        return Effect.as(refunds.set(order, 0), order)
      },
      refund: ({ order }) => {
        const before = refunds.get(order)
        if (before === undefined) return Effect.succeed(0)
        const times = Math.min(before + 1, maxRefunds)
        return Effect.as(refunds.set(order, times), times)
      },
    })),
    { concurrency: 1 },
  )

const once = always("No order is refunded twice.", ({ on, check }) =>
  on(Events.successes(Orders, "refund"), ({ call, response }) =>
    check(response <= 1, () => `order ${call.order} was refunded ${response} times`),
  ),
)

export const refunds = defineSystem({
  name: "refunds",
  description: "A server creates and refunds orders.",
  designs: {
    repeats: {
      values: {
        ignored: "The server ignores a second refund of an order.",
        paid: { description: "The server pays every refund.", breaks: ["once"] },
      },
    },
  },
  nodes: { server: ({ design }) => server(design.repeats === "ignored" ? 1 : Number.POSITIVE_INFINITY) },
  calls: Orders,
  client: client(Orders, "server"),
  references: {
    refund: Events.successes(Orders, "create").map(({ response }) => ({ order: response })),
  },
  invariants: { once },
})
