/** Fixtures for linearizable.test.ts and linearizable.slow.test.ts. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, serve } from "#simulator/kit"

export const Counter = RpcGroup.make(Rpc.make("add", { payload: { amount: Schema.Int }, success: Schema.Int }))

/** Responds correctly to the first call. Later additions time out, and a later read (`add 0`) returns -1. */
export const stalling = {
  name: "stalling",
  description: "A counter stops responding to additions.",
  nodes: {
    server: serve(Counter, {
      add: ({ amount }) => (amount === 100 ? Effect.succeed(100) : amount === 0 ? Effect.succeed(-1) : Effect.never),
    }),
  },
  calls: Counter,
  client: client(Counter, "server"),
}
