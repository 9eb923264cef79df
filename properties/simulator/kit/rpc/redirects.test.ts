/** A client of a list of nodes never fails with `NotLeader`, as its type says, however long the list is. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { type ClientOptions, client, defineSystem, Events, NotLeader, serve, simulate } from "snowglobe"
import { expect, it } from "vitest"

const Calls = RpcGroup.make(Rpc.make("ask", { error: NotLeader }))

/** Makes one call. `respond` gets the number of each attempt. */
const ask = (count: number, options: ClientOptions, respond: (attempt: number) => Effect.Effect<void, NotLeader>) => {
  let attempts = 0
  const system = defineSystem({
    name: "election",
    description: "",
    nodes: { n: { count, program: serve(Calls, { ask: () => respond(++attempts) }) } },
    calls: Calls,
    client: ({ nodes }) => client(Calls, nodes.n, options),
    invariants: {},
  })
  const [returned] = Events.collect(
    Events.returns(Calls),
    simulate(system, { calls: [{ at: 100, client: 1, call: { _tag: "ask" } }] }),
  )
  return [returned?.outcome._tag, attempts]
}
const electing = (attempt: number) => (attempt < 3 ? Effect.fail(new NotLeader({ leader: null })) : Effect.void)

it.for([1, 2, 3])("waits for a leader among %i nodes until its deadline", (count) => {
  expect(ask(count, {}, electing)).toEqual(["ok", 3])
  expect(ask(count, { deadline: 1000 }, electing)).toEqual(["ok", 3])
  expect(ask(count, { deadline: 0 }, electing)).toEqual(["unknown", 1])
})

it("retries the timeout of its only node only with a deadline", () => {
  const slowAtFirst = (attempt: number) => Effect.sleep(attempt === 1 ? 300 : 0)
  expect(ask(1, {}, slowAtFirst)).toEqual(["unknown", 1])
  expect(ask(1, { deadline: 1000 }, slowAtFirst)).toEqual(["ok", 2])
})
