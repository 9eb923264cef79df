/** The workload that is monitored: a server that logs each order to disk and forwards it to the next server. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { client, hashToUnit, journal, recorder, serve } from "#simulator/kit"
import { hashPair } from "#simulator/world"
import { agent, type Config, RequestTimed } from "./collector.ts"

export const Server = RpcGroup.make(Rpc.make("handle", { payload: { hops: Schema.Int } }))

const Orders = journal("/orders", Schema.String)

/** CPU usage fluctuates within this range during normal operation, which must not fire an alert. */
const [minUsage, maxUsage] = [0.6, 0.935]

export const server = (config: Config) =>
  serve(
    Server,
    Effect.gen(function* () {
      const { index, nodes } = config
      const orders = yield* Orders
      const record = yield* recorder
      const seed = yield* Random.nextInt
      let samples = 0
      const cpuUsage = () => minUsage + (maxUsage - minUsage) * hashToUnit(hashPair(seed, samples++))
      yield* Effect.forkScoped(agent(config, cpuUsage, (sample) => record(RequestTimed, sample)))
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
