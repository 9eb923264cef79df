import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, Storage, serve } from "snowglobe"

export const Invoices = RpcGroup.make(Rpc.make("next", { success: Schema.Int }))

const Issued = Storage.durable("/issued", Schema.Int, 0)

const server = (index: number) =>
  serve(
    Invoices,
    Effect.gen(function* () {
      const issued = yield* Issued
      return {
        next: Effect.fn(function* () {
          const count = issued.value
          yield* issued.set(count + 1, { sync: false })
          return 2 * count + index + 1
        }),
      }
    }),
    { concurrency: 1 },
  )

const unique = always("No invoice number is issued twice.", ({ on, check }) => {
  const seen = new Set<number>()
  on(Events.successes(Invoices, "next"), ({ response }) => {
    check(!seen.has(response), () => `invoice number ${response} was issued twice`)
    seen.add(response)
  })
})

export const invoices = defineSystem({
  name: "invoices",
  description: "Two servers issue invoice numbers.",
  nodes: { server: { count: 2, program: ({ index }) => server(index) } },
  calls: Invoices,
  client: ({ nodes }) => client(Invoices, nodes.server),
  invariants: { unique },
})
