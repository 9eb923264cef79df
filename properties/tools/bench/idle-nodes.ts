/** A system of `NODES` nodes, which are idle apart from the one that the clients call. */
import * as Effect from "effect/Effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, serve } from "snowglobe"

const Pings = RpcGroup.make(Rpc.make("ping"))

export const pings = defineSystem({
  name: "pings",
  description: "Each node responds to a ping.",
  nodes: { server: { count: Number(process.env.NODES), program: serve(Pings, { ping: () => Effect.void }) } },
  calls: Pings,
  client: client(Pings, "server1"),
  invariants: {
    responds: always("A ping succeeds.", ({ on, check }) => on(Events.successes(Pings), () => check(true, String))),
  },
})
