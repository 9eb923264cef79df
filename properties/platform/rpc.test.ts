/** Effect's Rpc runs unchanged over the sockets of simulated nodes. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcClient from "effect/rpc/RpcClient"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as RpcSerialization from "effect/rpc/RpcSerialization"
import * as RpcServer from "effect/rpc/RpcServer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { expect, it } from "vitest"
import { socket, socketServer } from "#platform"
import type { Fault } from "#world"
import { fault, second } from "../world/test-world.ts"
import { simulated } from "./harness.ts"

class SoldOut extends Schema.TaggedError<SoldOut>()("SoldOut", { seats: Schema.Int }) {}

const Seats = RpcGroup.make(
  Rpc.make("Reserve", { payload: { seats: Schema.Int }, success: Schema.Date, error: SoldOut }),
  Rpc.make("Count", { payload: { to: Schema.Int }, success: Schema.Int, stream: true }),
)

const server = RpcServer.layer(Seats).pipe(
  Layer.provide(
    Seats.toLayer({
      Reserve: ({ seats }) => (seats > 3 ? Effect.fail(new SoldOut({ seats: 3 })) : Effect.sync(() => new Date())),
      Count: ({ to }) => Stream.tap(Stream.range(1, to), () => Effect.sleep(100)),
    }),
  ),
  Layer.provide(RpcServer.layerProtocolSocketServer),
  Layer.provide(socketServer({ port: 7000 })),
)

/** A client that makes a valid reservation, then one that is too large, and then streams the numbers 1 to 3. */
const client = Effect.gen(function* () {
  yield* Effect.sleep("1 second")
  const { Count, Reserve } = yield* RpcClient.make(Seats)
  const outcomeOf = <A, E extends { readonly _tag: string }>(effect: Effect.Effect<A, E>) =>
    Effect.match(effect, { onSuccess: (answer) => answer, onFailure: ({ _tag }) => _tag })
  return [
    yield* outcomeOf(Reserve({ seats: 2 })),
    yield* outcomeOf(Reserve({ seats: 4 })),
    yield* outcomeOf(Stream.runCollect(Count({ to: 3 }))),
  ]
}).pipe(
  Effect.scoped,
  Effect.provide(RpcClient.layerProtocolSocket().pipe(Layer.provide(socket({ host: "server", port: 7000 })))),
)

it.each([
  ["text", RpcSerialization.layerNdjson],
  ["bytes", RpcSerialization.layerSchemaBinary()],
])("carries requests, errors and streams as %s, deterministically", (_, serialization) => {
  const simulate = (faults: readonly Fault[] = []) =>
    simulated(Layer.provide(server, serialization), Effect.provide(client, serialization), faults)
  const { answer, world } = simulate()
  expect(answer).toEqual([new Date(Date.UTC(2026, 0, 1, 0, 0, 1)), "SoldOut", [1, 2, 3]])
  expect(simulate().world.simulation.trace.digest).toBe(world.simulation.trace.digest)
  expect(simulate([fault("bounce", "server", 1.15 * second)]).answer?.at(2)).toBe("RpcClientError")
})
