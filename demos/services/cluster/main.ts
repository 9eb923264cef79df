/** A runner's production entry point: `HOST=127.0.0.1 DATABASE_URL=postgres://localhost/counters node main.ts`. */
import { NodeClusterSocket, NodeRuntime } from "@effect/platform-node"
import { PgClient } from "@effect/sql-pg"
import { Config, Layer } from "effect"
import { CounterLive } from "./counter.ts"
import { settings } from "./settings.ts"

CounterLive.pipe(
  Layer.provide(NodeClusterSocket.layer(settings)),
  Layer.provide(PgClient.layerConfig({ url: Config.Redacted("DATABASE_URL") })),
  Layer.launch,
  NodeRuntime.runMain,
)
