/** The build of a client has the id of its first call. The work that outlives the build does not. */
import { Effect, Schedule } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, Refused, serve, simulate } from "snowglobe"
import { expect, it } from "vitest"
import { withOwnRandom } from "#simulator/kernel"
import type { NodeServices } from "#simulator/kit"

const Jobs = RpcGroup.make(Rpc.make("job"))
const Locks = RpcGroup.make(Rpc.make("ping"), Rpc.make("lock", { error: Refused }))
const { ping, lock } = client(Locks, "server")

const heartbeat = ping().pipe(Effect.ignore, Effect.repeat(Schedule.spaced(200)))

it.each([
  ["a heartbeat", Effect.forkScoped(heartbeat), [""]],
  ["a request", ping(), ["j1"]],
  ["a request that times out", Effect.ignore(client(Locks, "server", { timeout: 10 }).ping()), ["j1"]],
  ["a request with a deadline", Effect.timeout(ping(), 1000), ["j1"]],
  ["a race", Effect.race(ping(), ping()), ["j1"]],
  ["concurrent requests", Effect.all([ping(), ping()], { concurrency: 2 }), ["j1"]],
  [
    "a request beside a heartbeat",
    Effect.andThen(Effect.forkScoped(withOwnRandom("beat", heartbeat)), ping()),
    ["j1", ""],
  ],
])("%s has an id only during the build, and leaves a refusal definite", (_, start, ids) => {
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
    client: Effect.as(start as Effect.Effect<unknown, unknown, NodeServices>, { job: () => lock() }),
    invariants: {},
  })
  const result = simulate(system, { calls: [1000, 1260].map((at) => ({ at, client: 1, call: { _tag: "job" } })) })
  const returns = Events.collect(Events.returns(Jobs), result)
  expect(returns.map(({ outcome }) => outcome._tag)).toEqual(["refused", "refused"])
  expect(requests).toEqual(new Set([...ids.map((id) => `ping "${id}"`), ...returns.map(({ id }) => `lock "${id}"`)]))
})
