/** The work that a client starts when it is built is not part of its first call. */
import { Effect, Schedule } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, Refused, serve, simulate } from "snowglobe"
import { expect, it } from "vitest"

const Jobs = RpcGroup.make(Rpc.make("job"))
const Locks = RpcGroup.make(Rpc.make("ping"), Rpc.make("lock", { error: Refused }))
const { ping, lock } = client(Locks, "server")

it.each([
  ["a heartbeat", ping().pipe(Effect.ignore, Effect.repeat(Schedule.spaced(200)), Effect.forkScoped)],
  ["a request that times out", Effect.ignore(client(Locks, "server", { timeout: 10 }).ping())],
])("%s has no id, and leaves a refusal definite", (_, start) => {
  const requests = new Set<string>()
  const server = serve(Locks, {
    ping: (_, { id }) => Effect.as(Effect.sleep(50), void requests.add(`ping "${id}"`)),
    lock: (_, { id }) => {
      requests.add(`lock "${id}"`)
      return Effect.fail(new Refused({ reason: "busy" }))
    },
  })
  const system = defineSystem({
    name: "locks",
    description: "A server refuses every lock.",
    nodes: { server },
    calls: Jobs,
    client: Effect.as(start, { job: () => lock() }),
    invariants: {},
  })
  const result = simulate(system, { calls: [1000, 1260].map((at) => ({ at, client: 1, call: { _tag: "job" } })) })
  const returns = Events.collect(Events.returns(Jobs), result)
  expect(returns.map(({ outcome }) => outcome._tag)).toEqual(["refused", "refused"])
  expect(requests).toEqual(new Set(['ping ""', ...returns.map(({ id }) => `lock "${id}"`)]))
})
