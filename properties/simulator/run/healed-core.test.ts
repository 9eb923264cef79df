/** Tests which nodes of a quorum may stay down for good, in small and large clusters. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { available, client, defineSystem, serve } from "#simulator/kit"
import { drawValues, normaliseInput, scenarioOf } from "#simulator/run"

const Calls = RpcGroup.make(Rpc.make("ping"))
const program = serve(Calls, { ping: () => Effect.void })

it.each([1, 2, 3, 4, 9, 10, 31, 101])("any minority of %i voters may stay down, and no other set of nodes", (count) => {
  const scenario = scenarioOf(
    defineSystem({
      name: "wide",
      description: "A gateway responds, and the voters are idle.",
      nodes: { gateway: program, n: { count, program } },
      quorum: "n",
      calls: Calls,
      client: client(Calls, "gateway"),
      invariants: { available: available("Every call succeeds.", Calls) },
    }),
  )
  const script = scenario.script(1)
  const voters = script.core.filter((id) => id !== "gateway")
  const minority = Math.ceil(count / 2) - 1
  const downIn = (core: readonly string[]) => script.core.filter((id) => !core.includes(id))

  const drawn = drawValues(scenario.inputs, { seed: 1, numRuns: 60 }).map(({ core }) => downIn(core))
  expect(drawn.filter(({ length }) => length > minority)).toEqual([])
  expect(new Set(drawn.flat())).toEqual(new Set(minority === 0 ? [] : voters))

  const staysDown = (down: readonly string[]) =>
    downIn(normaliseInput(scenario, { ...script, core: downIn(down) }).core)
  expect(staysDown(voters.slice(count - minority))).toHaveLength(minority)
  expect(staysDown(voters.slice(count - minority - 1))).toEqual([])
  expect(staysDown(["gateway"])).toEqual([])
})
