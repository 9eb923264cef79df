/** The bank's production entry point: `PORT=3000 node main.ts`. */
import { createServer } from "node:http"
import { NodeHttpServer, NodeRuntime } from "@effect/platform-node"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { Config, Layer } from "effect"
import { BankServer } from "./server.ts"

BankServer.pipe(
  Layer.provide(SqliteClient.layer({ filename: "bank.db" })),
  Layer.provide(NodeHttpServer.layerConfig(createServer, { port: Config.Port("PORT") })),
  Layer.launch,
  NodeRuntime.runMain,
)
