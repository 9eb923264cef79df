/** A server that issues numbers, with a bug that takes two calls. Its slow designs outlast the faults of a counterexample. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, serve } from "snowglobe"

const Calls = RpcGroup.make(Rpc.make("next", { success: Schema.Int }))

const unique = always("No number is issued twice.", ({ on, check }) => {
  const seen = new Set<number>()
  on(Events.successes(Calls, "next"), ({ response }) => {
    check(!seen.has(response), `${response} was issued twice`)
    seen.add(response)
  })
})

const handlersOf = (design: string) =>
  Effect.sync(() => {
    let issued = 0
    const issue = Effect.sync(() => (design.endsWith("counter") ? ++issued : 1))
    return { next: () => issue.pipe(Effect.delay(design.startsWith("slow") ? 5000 : 0)) }
  })

export const numbers = defineSystem({
  name: "numbers",
  description: "A server issues numbers.",
  designs: {
    issue: {
      description: "How does the server choose a number?",
      values: {
        // Its author believes that it is a fix.
        "slow-constant": "The server issues 1 after 5 s.",
        "slow-counter": "The server counts for 5 s.",
        constant: { description: "The server always issues 1.", breaks: ["unique"] },
      },
    },
  },
  clients: 1,
  nodes: { server: { count: 1, program: ({ design }) => serve(Calls, handlersOf(design.issue)) } },
  calls: Calls,
  client: ({ nodes }) => client(Calls, nodes.server, { timeout: 10_000 }),
  invariants: { unique },
})
