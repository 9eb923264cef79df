/** How the cost of a run grows with its nodes. */
import * as Effect from "effect/Effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineScenario, defineSystem, Events, run, serve } from "../../../src/index.ts"
import { assertCount, type Effort, median, medianRatio, sideBySide, type Workload } from "./measure.ts"
import type { Table } from "./table.ts"

const Pings = RpcGroup.make(Rpc.make("ping"))

/** Defines and runs a system whose nodes are idle, apart from the one that the clients call. */
const runsWith = (count: number): Workload => ({
  name: `${count.toLocaleString("en")} nodes`,
  run: (runs) => {
    for (let nth = 0; nth < runs; nth++) {
      const system = defineSystem({
        name: "pings",
        description: "Each node responds to a ping.",
        nodes: { server: { count, program: serve(Pings, { ping: () => Effect.void }) } },
        calls: Pings,
        client: client(Pings, "server1"),
        invariants: {
          responds: always("A ping succeeds.", ({ on, check }) =>
            on(Events.successes(Pings), () => check(true, String)),
          ),
        },
      })
      const scenario = defineScenario({ system })
      assertCount("calls that succeeded", run(scenario, scenario.script(1)).calls.succeeded, 12)
    }
    return runs
  },
})

/** The limit on the cost of 10× the nodes. It is a requirement, and not a measured ratio. */
const maxGrowth = 12

export const sizes = async (effort: Effort): Promise<Table> => {
  const [few, many] = [runsWith(1000 * effort.commandShare), runsWith(10_000 * effort.commandShare)]
  const [small = [], large = []] = await sideBySide([few, many], effort)
  return {
    title: "CPU time of defining a system and running it once. The ratio compares the two sizes.",
    unit: "ms",
    rows: [
      { name: few.name, value: median(small) / 1e6 },
      { name: many.name, value: median(large) / 1e6, ratio: { value: medianRatio(large, small), limit: maxGrowth } },
    ],
  }
}
