/** The program of the simulated clients. Each is a client of the cluster, which sends requests but hosts no counters. */
import { NodeClusterSocket } from "@effect/platform-node"
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, ManagedRuntime, Redacted } from "effect"
import { Counter } from "./counter.ts"
import { settings } from "./settings.ts"

export default async () => {
  const database = PgClient.layer({ url: Redacted.make("postgres://app@db/counters") })
  const runtime = ManagedRuntime.make(
    Layer.provide(NodeClusterSocket.layer({ ...settings, clientOnly: true }), database),
  )
  const counters = await runtime.runPromise(Counter.client)
  return {
    add: ({ counter, amount }: { readonly counter: string; readonly amount: number }, id: string) =>
      runtime.runPromise(Effect.timeout(counters(counter).Add({ id, amount }), "30 seconds")),
  }
}
