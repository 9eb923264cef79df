/** For `--load`: a counter that a crash resets, whose searches have only short faults. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineScenario, defineSystem, Events, serve } from "snowglobe"

const Counter = RpcGroup.make(Rpc.make("next", { success: Schema.Int }))

const counter = Effect.sync(() => {
  let count = 0
  return { next: () => Effect.sync(() => ++count) }
})

const forgetful = defineSystem({
  name: "forgetful",
  description: "A server counts in memory.",
  nodes: { server: serve(Counter, counter) },
  calls: Counter,
  client: client(Counter, "server"),
  faults: { duration: { max: 500 } },
  invariants: {
    unique: always("No number is returned twice.", ({ on, check }) => {
      const seen = new Set<number>()
      on(Events.successes(Counter, "next"), ({ response }) => {
        check(!seen.has(response), () => `${response} is returned twice`)
        seen.add(response)
      })
    }),
  },
})

const calls = Array.from({ length: 25 }, (_, nth) => ({ at: 200 * nth, client: 1, call: { _tag: "next" } as const }))

export const busy = defineScenario({
  system: forgetful,
  name: "forgetful/busy",
  script: { calls, calmAt: 6000, until: 32_000 },
})
