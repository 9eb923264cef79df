/** Systems without a backoff, which recover late because of a bug. */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { atEnd, client, defineSystem, eventually, facts, Invariant, recorder, serve } from "snowglobe"

/** All times are in milliseconds. */
export interface Eviction {
  /** How long the server must be silent to be evicted. */
  readonly expiry: number
  /** How long it then stays evicted, even if it is back. */
  readonly penalty: number
}

const heartbeatMillis = 200
const Server = RpcGroup.make(Rpc.make("beat"))
const Monitor = RpcGroup.make(Rpc.make("isEvicted", { success: Schema.Boolean }))
const Evicted = Schema.TaggedStruct("Evicted", { is: Schema.Boolean })

const monitor = Effect.fn(function* ({ expiry, penalty }: Eviction) {
  const record = yield* recorder
  let seenAt = yield* Clock.currentTimeMillis
  let isEvicted = false
  const setEvicted = (is: boolean) => {
    isEvicted = is
    record(Evicted, { is })
  }
  const heartbeat = Effect.gen(function* () {
    yield* Effect.sleep(heartbeatMillis)
    const isUp = yield* Effect.isSuccess(client(Server, "server", { timeout: heartbeatMillis }).beat())
    const now = yield* Clock.currentTimeMillis
    if (isUp) seenAt = now
    if (isUp && isEvicted) setEvicted(false)
    if (isEvicted || now - seenAt <= expiry) return
    setEvicted(true)
    yield* Effect.sleep(penalty)
  })
  setEvicted(false)
  yield* Effect.forkScoped(Effect.forever(heartbeat))
  return { isEvicted: () => Effect.sync(() => isEvicted) }
})

const nodesOf = (eviction: Eviction) => ({
  monitor: serve(Monitor, monitor(eviction)),
  server: serve(Server, Effect.succeed({ beat: () => Effect.void })),
  // A fault of this node is harmless.
  bystander: serve(Server, Effect.succeed({ beat: () => Effect.void })),
})

const description = "A monitor evicts a silent server."

/** A liveness property observes the eviction. */
export const evicting = (eviction: Eviction, options: { readonly recoversWithin?: number } = {}) =>
  defineSystem({
    name: "evicting",
    description,
    nodes: nodesOf(eviction),
    invariants: {
      rejoins: eventually(
        "The server rejoins.",
        facts(Evicted),
        ({ on }) => {
          let isEvicted = false
          on(facts(Evicted), ({ is }) => {
            isEvicted = is
          })
          return () => (isEvicted ? "the server is still evicted" : undefined)
        },
        options,
      ),
    },
  })

const isEvicted = () => client(Monitor, "monitor").isEvicted()

/** Each call waits until the eviction has ended. */
export const blocking = (eviction: Eviction, options: { readonly returnsWithin?: number } = {}) =>
  defineSystem({
    name: "blocking",
    description,
    nodes: nodesOf(eviction),
    calls: Monitor,
    client: {
      isEvicted: Effect.fn(function* () {
        while (yield* Effect.orElseSucceed(isEvicted(), () => true)) yield* Effect.sleep(1000)
        return false
      }),
    },
    invariants: { available: Invariant.available("Every call returns.", Monitor, options) },
  })

/** A final check is retried until the eviction has ended. */
export const checked = (eviction: Eviction) =>
  defineSystem({
    name: "checked",
    description,
    nodes: nodesOf(eviction),
    calls: Monitor,
    client: { isEvicted },
    invariants: {
      rejoins: atEnd(Monitor, "The server rejoins.", (monitor) =>
        Effect.flatMap(monitor.isEvicted(), (is) => (is ? Effect.fail({ reason: "still evicted" }) : Effect.void)),
      ),
    },
  })

/** For `--load`. */
export const slowToRejoin = evicting({ expiry: 30_000, penalty: 120_000 })
