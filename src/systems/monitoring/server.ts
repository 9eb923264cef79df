/** A monitored server. It logs each order to disk and forwards it to the next server. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { client, hashToUnit, journal, recorder, serve } from "#kit"
import { join, Processor } from "#world"
import { agent } from "./agent.ts"
import type { NodeSelf } from "./design.ts"
import { Took } from "./protocol.ts"

export const Server = RpcGroup.make(Rpc.make("handle", { payload: { hops: Schema.Int } }))

const Orders = journal("/orders", Schema.String)

/** CPU usage fluctuates within this range during normal operation, which must not fire an alert. */
const [least, most] = [0.6, 0.935]

export const server = (self: NodeSelf) =>
  serve(
    Server,
    Effect.gen(function* () {
      const { index, nodes } = self
      const orders = yield* Orders
      const record = yield* recorder
      const { usage } = yield* Processor
      const seed = yield* Random.nextInt
      let looks = 0
      usage.push(() => least + (most - least) * hashToUnit(join(seed, looks++)))
      yield* Effect.forkScoped(agent(self, (took) => record(Took, took)))
      const next = client(Server, nodes.server[(index + 1) % nodes.server.length], { timeout: "1 second" })
      return {
        handle: Effect.fnUntraced(function* ({ hops }, { id }) {
          yield* orders.append(`${id} begun`)
          if (hops > 0) yield* next.handle({ hops: hops - 1 })
          yield* orders.append(`${id} done`)
        }),
      }
    }),
  )
